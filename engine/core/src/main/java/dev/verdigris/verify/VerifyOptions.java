package dev.verdigris.verify;

import java.time.Duration;

/// The parameters of a [Verification].
///
/// @param rangeRows the number of rows in a key range. One digest covers a range, and one read
///     transaction scans it
/// @param witnessesMax the most other peers that are asked for a row on which two nodes disagree
/// @param settleTime how long versions in flight get to arrive before a row is judged
public record VerifyOptions(Repair repair, int rangeRows, int witnessesMax, Duration settleTime) {
  private static final int RANGE_ROWS = VerifyRequest.SCAN_ROWS_MAX / 3;
  private static final int WITNESSES_MAX = 15;

  /// The nodes on which wrong rows are repaired.
  public enum Repair {
    NONE,
    LOCAL,
    ALL
  }

  public VerifyOptions {
    if (rangeRows < 1 || rangeRows > RANGE_ROWS) {
      throw new IllegalArgumentException(
          "a range must have between 1 and " + RANGE_ROWS + " rows, but has " + rangeRows);
    }
  }

  public static VerifyOptions of(Repair repair) {
    return new VerifyOptions(repair, RANGE_ROWS, WITNESSES_MAX, Duration.ofSeconds(1));
  }
}
