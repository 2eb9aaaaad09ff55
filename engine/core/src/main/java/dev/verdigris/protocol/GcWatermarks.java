package dev.verdigris.protocol;

/// What a node says of how far deletions are known, so that tombstones can be forgotten.
///
/// Times are seconds since 1970 of the hybrid clocks; 0 is never.
///
/// @param held the node holds all that any member had written before this
/// @param fence from a node that does not hold all from before this, the node takes no changes
/// @param firstLife the causal length of rows that begin where nothing is known; odd
public record GcWatermarks(long held, long fence, long firstLife) {
  /// Of a node that says nothing, as those of the first release.
  public static final GcWatermarks NONE = new GcWatermarks(0, 0, 1);

  public GcWatermarks {
    if (held < 0 || fence < 0 || firstLife < 1 || firstLife % 2 == 0) {
      throw new IllegalArgumentException(
          "held " + held + ", fence " + fence + ", first life " + firstLife);
    }
  }
}
