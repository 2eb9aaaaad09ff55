package dev.verdigris.sim;

import java.time.Duration;

/// The virtual time that a process spends on local work, excluding network latency.
///
/// @param commit the fixed cost of committing a transaction or a batch
/// @param commitPerRow the additional commit cost per row
/// @param produce the fixed cost of reading a transaction back before broadcasting it
/// @param readNeed the fixed cost of reading one requested range during a sync
/// @param readPerRow the additional cost per row for both kinds of read
/// @param handle the cost of decoding and handling one input
/// @param send the cost of encoding and sending one message
/// @param sendPerKib the additional cost for each whole KiB of the message
record ServiceTimes(
    Duration commit,
    Duration commitPerRow,
    Duration produce,
    Duration readNeed,
    Duration readPerRow,
    Duration handle,
    Duration send,
    Duration sendPerKib) {
  /// Times measured on real nodes; see `docs/internals/simulator.md`.
  static final ServiceTimes MEASURED =
      new ServiceTimes(
          Duration.ofNanos(250_000),
          Duration.ofNanos(4_000),
          Duration.ofNanos(100_000),
          Duration.ofNanos(200_000),
          Duration.ofNanos(3_000),
          Duration.ofNanos(10_000),
          Duration.ofNanos(20_000),
          Duration.ofNanos(14_000));

  /// Returns the time to read back a transaction of `rows` rows before broadcasting it.
  Duration produce(long rows) {
    return produce.plus(readPerRow.multipliedBy(rows));
  }
}
