package dev.verdigris.bench.scale;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.statemachine.ProtocolStats;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;

/// Real or simulated nodes, numbered from zero. Not thread-safe.
interface Cluster {
  /// What all nodes have sent so far.
  ///
  /// @param membershipMessages SWIM messages
  /// @param broadcastBytes the encoded size of the broadcast messages, with their length prefixes
  /// @param networkBytes the size of all IP packets, which the simulator estimates
  record Sent(long membershipMessages, long broadcastBytes, long networkBytes) {}

  /// Starts a node, which joins through the first three.
  void start(int node);

  /// Stops a node without notifying its peers.
  void crash(int node);

  /// Inserts one row at a node, without waiting for the commit.
  void write(int node);

  /// Gives each node the capacity of its own CPUs for the next `duration`. Simulated nodes always
  /// have it.
  default void dedicateCpus(Duration duration) {}

  /// Drops all packets between `group` and the other nodes.
  void partition(Set<Integer> group);

  /// Ends the partition.
  void heal();

  /// Returns the time of the nodes' clocks since an arbitrary origin. Thread-safe for real nodes.
  Duration now();

  /// Lets the nodes run until [#now] reaches `time`.
  void runUntil(Duration time) throws InterruptedException;

  ProtocolStats stats(int node) throws InterruptedException;

  SortedMap<ActorId, ActorVersions> versionVector(int node);

  Sent sent();

  /// Returns the downs that the nodes have reported.
  DownLog downs();

  /// Returns a value that is equal on nodes with equal contents.
  Object digest(int node);

  /// Starts to measure the resources that the nodes use. Simulated nodes use none.
  default Meter startMeter() throws InterruptedException {
    return (_, _) -> {};
  }

  /// A resource measurement in progress.
  @FunctionalInterface
  interface Meter {
    /// Adds the resources used since the start to `results`.
    void stop(Phase phase, Results results) throws InterruptedException;
  }
}
