package dev.verdigris.healthprotocol;

import dev.verdigris.collect.SmallCollections;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What this node knows about one member or owner, which may be this node itself. Its
/// collections are [allocated on demand][SmallCollections].
final class Owner {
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
  OwnerStatus status = OwnerStatus.UP;

  /// When the last known instances in [#status] expire.
  Moment lastKnownUntil = Moment.START;

  Owner(ActorId actor, Moment now) {
    this.actor = actor;
    outage = Outage.unwitnessed(now);
  }

  boolean isOnLoopback() {
    return identity != null && identity.address().isLoopback();
  }
}
