package dev.verdigris.bench.cluster;

/// The rows used to measure replication latency. Each writer has its own ID range, so an ID
/// identifies the writer and the row's position in its sequence.
final class ProbeRows {
  static final String TABLE = "CREATE TABLE probe (id INTEGER PRIMARY KEY NOT NULL, text TEXT);\n";

  private static final long WRITER_STRIDE = 1L << 32;

  /// About 100 bytes, like a service discovery record.
  private static final String TEXT =
      "instance at [fdaa:0:1:a7b:7d:0:a:2]:8080, healthy, ".repeat(2);

  private ProbeRows() {}

  static long firstId(int writer) {
    return writer * WRITER_STRIDE;
  }

  static long endId(int writer) {
    return (writer + 1) * WRITER_STRIDE;
  }

  /// Returns the writer of the row.
  static int writer(long id) {
    return (int) (id / WRITER_STRIDE);
  }

  /// Returns the row's position in its writer's sequence.
  static int number(long id) {
    return (int) (id % WRITER_STRIDE);
  }

  static String insert(int writer, int number) {
    return "[[\"INSERT INTO probe VALUES (?, ?)\", ["
        + (firstId(writer) + number)
        + ", \""
        + TEXT
        + "\"]]]";
  }
}
