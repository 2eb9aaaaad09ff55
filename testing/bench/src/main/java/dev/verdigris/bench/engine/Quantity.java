package dev.verdigris.bench.engine;

/// The quantity that a trial measures.
enum Quantity {
  CPU_NANOS("CPU ns of the working thread"),
  BYTES("bytes");

  final String unit;

  Quantity(String unit) {
    this.unit = unit;
  }
}
