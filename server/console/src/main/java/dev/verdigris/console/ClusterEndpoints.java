package dev.verdigris.console;

import dev.verdigris.admin.ProblemReply;
import dev.verdigris.component.HostState;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.node.runtime.MergeListener;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.ProtocolSample;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.statemachine.UnreachableTarget;
import dev.verdigris.swim.MemberView;
import dev.verdigris.swim.SwimStats;
import dev.verdigris.sync.PeerLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The data of the cluster view, as this node sees it. Thread-safe.
final class ClusterEndpoints {
  private final NodeContext node;
  private final Supplier<List<HostState>> hosts;
  private final DelayHistogram delays = new DelayHistogram();
  private final AtomicBoolean isMeasuring = new AtomicBoolean();

  ClusterEndpoints(NodeContext node, Supplier<List<HostState>> hosts) {
    this.node = node;
    this.hosts = hosts;
  }

  /// Returns the health of this node, and the counters for the charts. It also responds while the
  /// event loop is stalled.
  StatusView status() throws InterruptedException {
    measureDelays();
    ProtocolSample sample = node.protocolSample();
    Map<ActorId, ActorVersions> versions = node.store().versionVector();
    long local = head(versions, node.actor());
    SwimStats membership = sample.stats().swim();
    return new StatusView(
        node.actor().toUuidString(),
        Addresses.of(node.gossipAddress()).toString(),
        node.catchUp().isReady(),
        node.problems().list().stream().map(ProblemReply::of).toList(),
        membership.alive() + 1,
        membership.suspected(),
        sample.missingMembers(),
        sample.lag().versions(),
        millis(sample.lag().age()),
        node.store().diskSpace().freeBytes(),
        System.nanoTime() / 1e6,
        local,
        storedCount(versions) - local,
        delays.buckets());
  }

  /// Starts at the first request, so that a node whose console nobody opens measures nothing.
  private void measureDelays() {
    if (!isMeasuring.getAndSet(true)) {
      node.addMergeListener(
          new MergeListener() {
            @Override
            public void merged(Changeset.Full changeset, Duration lag, long nanos) {
              // While the node catches up, the age of a change shows how long it was offline.
              if (node.catchUp().isCaughtUp()) {
                delays.add(lag);
              }
            }
          });
    }
  }

  private static long storedCount(Map<ActorId, ActorVersions> versions) {
    return versions.values().stream().mapToLong(each -> each.completeVersions().count()).sum();
  }

  private static long head(Map<ActorId, ActorVersions> versions, ActorId actor) {
    return versions.getOrDefault(actor, ActorVersions.EMPTY).head().value();
  }

  /// Returns the other members, and the peers that this node cannot reach.
  MembersView members() throws InterruptedException {
    ProtocolSample sample = node.protocolSample();
    var behind = new HashMap<ActorId, PeerLag.@Nullable Behind>();
    sample.peersBehind().forEach(peer -> behind.put(peer.actor(), peer.behind()));
    var missing = new HashMap<ActorId, Long>();
    sample.lag().actors().forEach(each -> missing.put(each.actor(), each.versions()));
    Map<ActorId, ActorVersions> versions = node.store().versionVector();
    var hostStates = new HashMap<ActorId, MembersView.Host>();
    for (HostState host : hosts.get()) {
      if (host.actor() != null && !host.state().equals("alive")) {
        hostStates.put(
            host.actor(), new MembersView.Host(host.state(), host.since().toEpochMilli()));
      }
    }
    var members = new ArrayList<MembersView.Member>();
    for (MemberView member : node.hosts()) {
      ActorId actor = member.identity().actor();
      PeerLag.Behind lag = behind.get(actor);
      members.add(
          new MembersView.Member(
              actor.toUuidString(),
              member.identity().address().toString(),
              member.liveness().name().toLowerCase(Locale.ROOT),
              hostStates.get(actor),
              median(member.roundTrips()),
              head(versions, actor),
              missing.getOrDefault(actor, 0L),
              lag == null ? null : lag.versions(),
              lag == null ? null : millis(lag.reportAge())));
    }
    return new MembersView(
        members, node.unreachablePeers().stream().map(ClusterEndpoints::describe).toList());
  }

  private static MembersView.Unreachable describe(UnreachableTarget peer) {
    return new MembersView.Unreachable(peer.target(), peer.reason(), millis(peer.duration()));
  }

  private static @Nullable Double median(List<Duration> samples) {
    return samples.isEmpty()
        ? null
        : millis(samples.stream().sorted().toList().get(samples.size() / 2));
  }

  private static double millis(Duration duration) {
    return duration.toSeconds() * 1e3 + duration.toNanosPart() / 1e6;
  }
}
