package dev.verdigris.sim.system;

import dev.verdigris.model.Position;
import dev.verdigris.sim.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All acknowledged writes of a run. It follows the responses, exit codes and lost disks that decide which of
/// them [must survive][Write#mustSurvive].
final class AcknowledgedWrites {
  private final List<Write> writes = new ArrayList<>();

  Write add(Endpoint origin, @Nullable Position token) {
    writes.add(new Write(writes.size(), origin, token));
    return writes.getLast();
  }

  /// Adds a write that these hosts have had from their start.
  Write addWithoutToken(Endpoint first, List<Integer> hosts) {
    Write write = add(first, null);
    write.holders.addAll(hosts);
    write.hasLostOrigin = true;
    return write;
  }

  int count() {
    return writes.size();
  }

  /// Returns the writes whose tokens a client can use.
  List<Write> withTokens() {
    return writes.stream().filter(write -> write.token != null).toList();
  }

  /// Returns the fewest of `candidates` whose tokens stand for all of them.
  static List<Write> latestOfEachOrigin(Collection<Write> candidates) {
    var latest = new LinkedHashMap<Write.TokenOrigin, Write>();
    for (Write write : candidates) {
      if (write.token != null) {
        latest.merge(write.tokenOrigin, write, (a, b) -> a.id > b.id ? a : b);
      }
    }
    return List.copyOf(latest.values());
  }

  static List<Position> tokensOf(List<Write> writes) {
    return writes.stream().map(write -> Objects.requireNonNull(write.token)).toList();
  }

  /// Records that a node has served a request with the tokens of these writes.
  void onServed(Endpoint node, List<Write> awaited) {
    awaited.forEach(write -> coveredBy(write).forEach(each -> each.holders.add(node.host())));
  }

  /// Records that these hosts have the same versions, so that each has what any of them has.
  void onSettled(List<Integer> hosts) {
    writes.stream().filter(Write::mustSurvive).forEach(write -> write.holders.addAll(hosts));
  }

  /// Records that a write has waited for this many replicas.
  void onReplicated(Write write, int replicas) {
    int remaining = replicas - write.disksLostSince;
    coveredBy(write).forEach(each -> each.replicas = Math.max(each.replicas, remaining));
  }

  private Stream<Write> coveredBy(Write write) {
    return writes.stream().filter(write::covers);
  }

  /// Records that a shutdown has exited with 0, which says that other disks have all that the host has.
  ///
  /// @return the writes that the host was known to have
  List<Write> onSafeShutdown(int host) {
    List<Write> held = heldBy(host);
    held.stream()
        .filter(write -> write.origin.host() == host)
        .forEach(write -> write.replicas = Math.max(write.replicas, 1));
    return held;
  }

  /// Records that a host is destroyed after a safe shutdown, which loses no write.
  void onRetired(int host) {
    for (Write write : writes) {
      boolean mustSurvive = write.mustSurvive();
      lose(write, host);
      if (mustSurvive && !write.mustSurvive()) {
        write.replicas = 1;
      }
    }
  }

  void onDiskLost(int host) {
    writes.forEach(write -> lose(write, host));
  }

  /// Records that a host has lost everything but its own commits.
  void onPowerLost(int host) {
    writes.stream()
        .filter(write -> write.origin.host() != host || write.hasLostOrigin)
        .forEach(write -> lose(write, host));
  }

  private static void lose(Write write, int host) {
    boolean isWritersDisk = write.origin.host() == host && !write.hasLostOrigin;
    write.holders.remove(host);
    write.hasLostOrigin |= isWritersDisk;
    if (!isWritersDisk) {
      write.disksLostSince++;
      write.replicas = Math.max(0, write.replicas - 1);
    }
  }

  List<Write> heldBy(int host) {
    return writes.stream().filter(write -> write.holders.contains(host)).toList();
  }

  /// Records that all hosts start a new cluster from a backup that has these writes.
  void onReseed(List<Write> backedUp, List<Integer> hosts) {
    for (Write write : writes) {
      write.token = null;
      write.replicas = 0;
      write.holders.clear();
    }
    backedUp.forEach(write -> write.holders.addAll(hosts));
  }
}
