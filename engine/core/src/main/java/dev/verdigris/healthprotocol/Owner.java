package dev.verdigris.healthprotocol;

import static dev.verdigris.healthprotocol.InstanceDirectory.HOST;

import dev.verdigris.collect.SmallCollections;
import dev.verdigris.healthprotocol.HostStatus.Standing;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What this node knows about one member or owner, which may be this node itself. Its
/// collections are [allocated on demand][SmallCollections].
final class Owner {
  /// How long a request to deregister an instance keeps it out after an outage, while the owner learns of it.
  private static final Duration OBEY_WAIT = Duration.ofSeconds(5);

  final ActorId actor;

  /// The instances that ask for probes from outside, and fail them.
  Set<String> unreachable = Collections.emptySet();

  /// The deadlines of an announced restart. During an outage, they outlive the log that had them.
  Map<String, Moment> restart = Collections.emptyMap();

  /// The instances that another node has asked this owner to deregister, with the time of receipt.
  Map<String, Moment> deregistering = Collections.emptyMap();

  /// Null until the membership reports it.
  @Nullable Identity identity;

  @Nullable Outage outage;
  boolean isSuspected;
  boolean hasAnnounced;
  boolean hasLeft;

  /// Whether this node could not reach the host when its agent last supervised.
  boolean wasBehindBrokenLink;

  OwnerStatus status = OwnerStatus.UP;

  /// When the last known instances in [#status] expire.
  Moment lastKnownUntil = Moment.START;

  /// See [HostStatus] for these two.
  @Nullable String bootId;

  HostStatus.@Nullable Reboot reboot;

  /// What the driver last received.
  @Nullable HostStatus host;

  /// How an instance stood before a starting node had loaded it; null once all are loaded, or if that is unknown.
  @Nullable Function<String, Standing> standingBeforeLoad;

  Owner(ActorId actor, Moment now) {
    this.actor = actor;
    outage = Outage.unwitnessed(now);
  }

  /// Continues from the status of this node's previous run.
  void restore(HostStatus previous, Moment now) {
    identity = previous.member();
    hasAnnounced = previous.bootId() != null;
    hasLeft = previous.hasLeft();
    HostStatus.Silence silence = previous.silence();
    standingBeforeLoad = silence == null ? _ -> Standing.BACKED : silence::standingOf;
    if (silence == null) {
      outage = null;
    } else {
      outage = new Outage(null, silence.since());
      outage.downAt = now;
      restart = new LinkedHashMap<>(silence.restart());
    }
  }

  @Nullable Standing storedStanding(String instance) {
    return standingBeforeLoad == null ? null : standingBeforeLoad.apply(instance);
  }

  HostStatus toHostStatus(Set<String> instances, Moment now) {
    Verdict verdict = status.verdictOf(HOST);
    HostStatus.Silence silence = null;
    if (identity != null
        && outage != null
        && (outage.isDown(now) || outage.dropped.contains(HOST))) {
      Standing usual = outage.standingOf(HOST, verdict);
      var exceptions = new HashMap<String, Standing>();
      for (String id : outage.kept.isEmpty() ? Collections.<String>emptySet() : instances) {
        Standing standing = outage.standingOf(id, status.verdictOf(id));
        if (standing != usual) {
          exceptions.put(id, standing);
        }
      }
      silence = new HostStatus.Silence(outage.since, restart, usual, exceptions);
    }
    return new HostStatus(identity, bootId, verdict, hasLeft, silence, reboot);
  }

  /// Begins an outage, or continues one from which the owner was returning.
  Outage beginOutage(Moment now) {
    if (outage == null) {
      outage = new Outage(identity == null ? null : identity.generation(), now);
      // A node that has just started may know the owner only from its stored members.
      outage.isWitnessed = hasAnnounced;
    } else if (outage.isEnding) {
      outage.since = now;
    }
    outage.isEnding = false;
    outage.returnedAt = null;
    return outage;
  }

  /// Returns when the outage began, or null if there is none or it is ending.
  @Nullable Moment unsupervisedSince() {
    return outage == null || outage.isEnding ? null : outage.since;
  }

  /// Returns the instances that a returning owner has yet to check or to deregister.
  Set<String> unsettled(@Nullable HealthLog log, Moment now) {
    Set<String> unchecked = log == null ? Collections.emptySet() : log.unchecked();
    if (deregistering.isEmpty()
        || (outage != null && outage.isEnding && now.isAfter(outage.since.plus(OBEY_WAIT)))) {
      return unchecked;
    }
    var all = new LinkedHashSet<>(unchecked);
    all.addAll(deregistering.keySet());
    return all;
  }

  boolean isOnLoopback() {
    return identity != null && identity.address().isLoopback();
  }
}
