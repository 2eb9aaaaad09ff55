package dev.verdigris.protocol;

import java.util.Comparator;

/// Identifies a sync session within this node.
///
/// @param number unique per role and process; assigned by the state machine for outgoing sessions
///     and by the driver for incoming ones
public record SyncId(Role role, long number) implements Comparable<SyncId> {
  private static final Comparator<SyncId> ORDER =
      Comparator.comparing(SyncId::role).thenComparingLong(SyncId::number);

  public enum Role {
    CLIENT,
    SERVER
  }

  @Override
  public int compareTo(SyncId other) {
    return ORDER.compare(this, other);
  }
}
