package dev.verdigris.bench.chaos;

/// A kind of fault that [FaultInjector] injects into one node.
public enum Fault {
  /// SIGKILL, followed by a restart.
  KILL(false),
  /// SIGSTOP for some seconds, as when a virtual machine is suspended.
  PAUSE(false),
  /// No packets between the node and its peers.
  PARTITION(false),
  /// No packets either to or from the node.
  ONE_WAY_PARTITION(false),
  /// All links are long and slow.
  SLOW_LINKS(false),
  /// A file size limit that makes the node's disk writes fail for some seconds.
  FULL_DISK(false),
  /// A second process that runs on a copy of the node's disk and also accepts writes.
  CLONE(false),
  /// A restart from an old copy of the node's disk, possibly while no peer is reachable.
  OLD_DISK_IMAGE(true),
  /// A restart with an empty disk.
  EMPTY_DISK(true),
  /// A value that is changed in the database file while the node is stopped.
  ALTERED_BYTES(true);

  private final boolean destroysData;

  Fault(boolean destroysData) {
    this.destroysData = destroysData;
  }

  /// Returns whether the fault destroys stored data. Such a fault may only strike while every write
  /// is on all nodes, because no system can keep a write whose only copy is destroyed.
  boolean destroysData() {
    return destroysData;
  }
}
