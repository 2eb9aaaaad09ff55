package dev.verdigris.sim.fault;

/// A kind of fault. A run may enable any combination.
public enum Fault {
  /// Packets are lost.
  LOSS,
  /// All links repeatedly become slow for a while.
  DELAY,
  /// Datagrams are duplicated.
  DUPLICATION,
  /// Packets are reordered.
  REORDERING,
  /// The network is partitioned into two groups of hosts.
  PARTITION,
  /// A host can send but not receive on some links, or the reverse.
  ONE_WAY_CUT,
  /// Packets to or from a host are delayed for seconds and then arrive in a burst, in any order.
  CLOGGED_LINKS,
  /// A host crashes and restarts within seconds with its committed data.
  CRASH,
  /// Many hosts crash together and restart together.
  MASS_CRASH,
  /// A host crashes and loses everything merged since its last local transaction.
  POWER_LOSS,
  /// A host is offline for most of the run.
  ABSENCE,
  /// Commits are slow on some hosts.
  SLOW_DISK,
  /// Entire batches fail to apply.
  FAILED_APPLY,
  /// A host's triggers reject some remote changes, which are parked until the host accepts them.
  POISONED_CHANGE,
  /// Hosts migrate to a new schema one at a time and immediately write to the new tables and
  /// columns.
  SCHEMA_CHANGE,
  /// Clocks differ by less than the drift that hybrid clocks tolerate.
  CLOCK_SKEW,
  /// A host is rolled back to an earlier image of its disk, and keeps its actor ID.
  RESTORED_DISK,
  /// A host is replaced by a copy of another, and both run with the same actor ID.
  CLONED_HOST,
  /// A clock jumps forward or backward by seconds.
  CLOCK_JUMP,
  /// After the workload, values are altered, or rows vanish or appear, on the disk of one host.
  /// Verification must repair them while other hosts write.
  ALTERED_ROWS,
  /// A host is rolled back to a snapshot of its memory and disk, or replaced by one of another host.
  RESUMED_SNAPSHOT;

  /// Returns whether the fault forks an actor.
  public boolean copiesDisks() {
    return this == RESTORED_DISK || this == CLONED_HOST || this == RESUMED_SNAPSHOT;
  }

  /// Returns whether the fault requires hosts with real databases.
  public boolean needsRows() {
    return copiesDisks()
        || this == POWER_LOSS
        || this == POISONED_CHANGE
        || this == SCHEMA_CHANGE
        || this == ALTERED_ROWS;
  }
}
