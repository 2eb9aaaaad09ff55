package dev.verdigris.healthprotocol;

import static dev.verdigris.healthprotocol.InstanceDirectory.HOST;

import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Supplies the evidence on a host, and on the instances that [follow it][InstanceDirectory#followsHost].
///
/// The probers of an owner may not know those: a query defines instances only on the nodes that are
/// configured with it, and a prober that has just joined does not test a host that it never saw alive. The
/// first of these sources that has a finding counts:
///
/// 1. the owner's probers;
/// 2. this node's own tests, which are slower and are never announced;
/// 3. for an instance, the evidence on its host.
final class FallbackProber {
  /// How long after the start of an outage the probers have to announce that they test a host. This node's own test
  /// must succeed before the owner can be declared down.
  private static final Duration HOST_WAIT = Duration.ofMillis(375);

  /// The same for an instance, which its host backs meanwhile. Probers need that long to detect a hang.
  private static final Duration INSTANCE_WAIT = Duration.ofSeconds(3);

  /// Many nodes may test the same owner, so each has this fraction of a prober's rate.
  private static final int RATE_DIVISOR = 8;

  private final Ring ring;
  private final Gossip gossip;
  private final InstanceDirectory directory;

  /// Runs this node's own tests.
  final PeerProber tests;

  /// @param onChange receives each owner that must be judged again
  FallbackProber(
      HealthLimits limits,
      Ring ring,
      Gossip gossip,
      InstanceDirectory directory,
      Consumer<HealthEffect> out,
      Consumer<ActorId> onChange) {
    this.ring = ring;
    this.gossip = gossip;
    this.directory = directory;
    tests =
        new PeerProber(
            gossip,
            limits.withTestsPerRoundMax(Math.ceilDiv(limits.testsPerRoundMax(), RATE_DIVISOR)),
            directory::planOf,
            out,
            () -> 0,
            (seen, _) -> onChange.accept(seen.owner()));
  }

  /// Returns the kept instances on which the probers should have reported by now, and have not.
  Set<String> unreported(ActorId owner, Outage outage, List<ActorId> probers, Moment now) {
    var found = new LinkedHashSet<String>();
    for (String id : outage.kept.keySet()) {
      if (!outage.since.plus(id.equals(HOST) ? HOST_WAIT : INSTANCE_WAIT).isAfter(now)
          && directory.followsHost(owner, id)
          && !isReported(owner, id, probers, id.equals(HOST))) {
        found.add(id);
      }
    }
    return found;
  }

  /// Sets the instances of an owner that this node tests.
  ///
  /// @param usual what a prober of that owner would be told
  void assign(ActorId owner, Set<String> instances, PeerProber.Assignment usual, Moment now) {
    tests.assign(
        owner,
        new PeerProber.Assignment(
            instances,
            Collections.emptySet(),
            null, // a ping from every node would cost the owner as many handshakes
            usual.supervision(),
            usual.acceptsOpenPort(),
            usual.isOwnerOnLoopback()),
        now);
  }

  Evidence evidenceOnHost(ActorId owner, Outage outage, List<ActorId> probers, Moment now) {
    return outage.dropped.contains(HOST)
        ? Evidence.LOST
        : evidenceOn(owner, HOST, probers, Evidence.INCOMPLETE, now);
  }

  /// @param otherwise the result if nothing has been found
  Evidence evidenceOn(
      ActorId owner, String instance, List<ActorId> probers, Evidence otherwise, Moment now) {
    if (isReported(owner, instance, probers, false)) {
      return Evidence.of(owner, instance, probers, ring, gossip, now);
    }
    return switch (tests.findingOn(owner, instance)) {
      case WITHDRAWN -> otherwise;
      case OPEN, PASSING -> Evidence.CONFIRMED;
      case FAILING -> Evidence.FAILING;
      case UNREACHABLE -> Evidence.UNREACHABLE;
      case EXPIRED, LOST -> Evidence.LOST;
    };
  }

  /// Returns whether the probers that report on a row all find it lost. One without the query never reports.
  boolean isLostWhereKnown(ActorId owner, String instance, List<ActorId> probers, Moment now) {
    List<ActorId> informed =
        probers.stream().filter(each -> isReported(owner, instance, List.of(each), false)).toList();
    return Evidence.of(owner, instance, informed, ring, gossip, now) == Evidence.LOST;
  }

  /// @param includesPending whether an entry without a result counts, with which a prober begins to test a host
  private boolean isReported(
      ActorId owner, String instance, List<ActorId> probers, boolean includesPending) {
    for (ActorId prober : probers) {
      HealthLog log = gossip.logOf(prober);
      HealthEntry.Observation seen = log == null ? null : log.observation(owner, instance);
      if (seen != null && (includesPending || seen.finding() != Finding.WITHDRAWN)) {
        return true;
      }
    }
    return false;
  }
}
