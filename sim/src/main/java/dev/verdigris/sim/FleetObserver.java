package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.network.LatencyModel;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.stats.Deliveries;
import dev.verdigris.sim.stats.MembershipStats;
import dev.verdigris.sim.stats.Traffic;
import dev.verdigris.store.Commit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Observes production nodes and collects the statistics of a [Fleet] run.
final class FleetObserver implements SimObserver {
  /// The round-trip time above which a link counts as long-haul.
  static final long LONG_HAUL_NANOS = Duration.ofMillis(150).toNanos();

  private static final int UNMEASURED = -1;

  private final LatencyModel latencyModel;
  private final Deliveries deliveries;
  private final Traffic traffic;
  private final MembershipStats membership;
  private final Map<ActorId, Origin> origins = new HashMap<>();
  private @Nullable Schedule clock;
  private @Nullable List<SimHost> hosts;

  /// Tracks the transactions of one host.
  private static final class Origin {
    /// The transactions that were submitted but have not committed.
    final ArrayDeque<Integer> submitted = new ArrayDeque<>();

    /// The transaction numbers by version, starting at version 1.
    final List<Integer> messages = new ArrayList<>();

    /// All transactions before this index are either delivered everywhere or not measured.
    int firstOpen;
  }

  FleetObserver(
      LatencyModel latencyModel,
      Deliveries deliveries,
      Traffic traffic,
      MembershipStats membership) {
    this.latencyModel = latencyModel;
    this.deliveries = deliveries;
    this.traffic = traffic;
    this.membership = membership;
  }

  void attach(World world) {
    clock = world.schedule;
    hosts = world.hosts;
  }

  private long now() {
    return Objects.requireNonNull(clock).elapsedNanos();
  }

  /// Records that `message` is the next transaction submitted to the host.
  void submitted(SimHost host, int message) {
    origin(host.actor).submitted.add(message);
  }

  /// Discards the host's uncommitted transactions.
  void crashed(SimHost host) {
    origin(host.actor).submitted.clear();
  }

  private Origin origin(ActorId actor) {
    return origins.computeIfAbsent(actor, _ -> new Origin());
  }

  @Override
  public void committed(SimHost host, Commit commit) {
    Origin origin = origin(host.actor);
    int message = origin.submitted.remove();
    origin.messages.add(message);
    if (deliveries.isMeasured(message)) {
      deliveries.committed(message, host.index, now());
    }
  }

  @Override
  public void applied(SimHost host, SortedMap<ActorId, ActorVersions> updated) {
    updated.forEach((actor, actorVersions) -> {
      Origin origin = origin(actor);
      for (int i = origin.firstOpen; i < origin.messages.size(); i++) {
        int message = origin.messages.get(i);
        boolean finished =
            !deliveries.isMeasured(message) || deliveries.isCommittedOnAllNodes(message);
        if (finished && i == origin.firstOpen) {
          origin.firstOpen++;
        } else if (!finished && actorVersions.contains(new DbVersion(i + 1L))) {
          deliveries.applied(message, host.index, now());
        }
      }
    });
  }

  /// Returns the number of the transaction that the chunk starts, or [#UNMEASURED] if it is not a
  /// first chunk.
  private int transactionStartedBy(Changeset.Full chunk) {
    return chunk.seqs().first().value() == 0
        ? origin(chunk.actor()).messages.get((int) chunk.version().value() - 1)
        : UNMEASURED;
  }

  @Override
  public void sent(SimHost from, int to, Message message) {
    traffic.add(message);
    if (message instanceof Message.Push push) {
      boolean longHaul = 2 * latencyModel.oneWayNanos(from.index, to) > LONG_HAUL_NANOS;
      for (Message.Rumor rumor : push.rumors()) {
        if (deliveries.isMeasured(transactionStartedBy(rumor.changeset()))) {
          deliveries.sent(longHaul);
        }
      }
    }
  }

  @Override
  public void received(SimHost at, Message message) {
    if (message instanceof Message.Push push) {
      for (Message.Rumor rumor : push.rumors()) {
        int measured = transactionStartedBy(rumor.changeset());
        if (deliveries.isMeasured(measured)) {
          deliveries.copied(measured, at.index);
        }
      }
    }
  }

  @Override
  public void sent(SimHost from, SyncMessage message) {
    traffic.add(message);
  }

  @Override
  public void onEvent(SimHost host, Event event) {
    if (event instanceof Event.MemberSuspected(var member, _)) {
      membership.suspected(isAlive(member));
    } else if (event instanceof Event.MemberDown(var member, var reason)) {
      int index = SimHost.indexOf(member.address());
      boolean healthy = !Objects.requireNonNull(hosts).get(index).isStarved;
      membership.declaredDown(
          index, isAlive(member), healthy, reason == Event.DownReason.UNRESPONSIVE, now());
    }
  }

  /// Returns whether a process with this identity is still running.
  private boolean isAlive(Identity member) {
    SimProcess process =
        Objects.requireNonNull(hosts).get(SimHost.indexOf(member.address())).process();
    return process != null && process.self().equals(member);
  }
}
