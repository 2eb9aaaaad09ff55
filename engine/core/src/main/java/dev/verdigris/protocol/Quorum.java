package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import java.util.Collections;
import java.util.List;

/// The members whose majority may advance the tombstone GC watermarks. New nodes inherit it from
/// their peers. Times are in seconds since 1970.
///
/// @param foundedAt when a node started this quorum; 0 if there is none. The oldest one prevails
/// @param confirmedAt when the quorum was last up
/// @param since the start of the period for which it counts as having been up without a long break
/// @param size the most hosts that were up together, less the voters that left or were removed
/// @param voters in ID order
public record Quorum(
    long foundedAt, long confirmedAt, long since, long size, List<ActorId> voters) {
  /// More than a node can have as members.
  public static final int VOTERS_MAX = 16_384;

  public static final Quorum NONE = new Quorum(0, 0, 0, 0, List.of());

  public Quorum {
    voters = voters.stream().sorted().distinct().limit(VOTERS_MAX).toList();
  }

  public boolean exists() {
    return foundedAt > 0;
  }

  public boolean isVoter(ActorId actor) {
    return Collections.binarySearch(voters, actor) >= 0;
  }
}
