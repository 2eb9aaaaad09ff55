package dev.verdigris.fork;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.EpochDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The known epochs of all actors. Merging is commutative, associative and idempotent, so nodes
/// that exchange their epochs find the same contested versions.
final class EpochHistory {
  /// The most actors with epochs, which is also the limit of the version vector. The epochs of
  /// further actors are ignored.
  static final int ACTORS_MAX = 32_768;

  private final TreeMap<ActorId, TreeMap<Long, Epoch>> byActor = new TreeMap<>();

  /// Merges an epoch.
  ///
  /// @return the epoch as it is now known, or null if nothing has changed
  @Nullable Epoch add(Epoch epoch) {
    TreeMap<Long, Epoch> epochs = byActor.get(epoch.actor());
    if (epochs == null) {
      if (byActor.size() >= ACTORS_MAX) {
        return null;
      }
      epochs = new TreeMap<>();
      byActor.put(epoch.actor(), epochs);
    }
    Epoch known = epochs.get(epoch.id());
    if (known != null && known.first() <= epoch.first() && known.last() >= epoch.last()) {
      return null;
    }
    Epoch merged =
        known == null
            ? epoch
            : new Epoch(
                epoch.actor(),
                epoch.id(),
                Math.min(known.first(), epoch.first()),
                Math.max(known.last(), epoch.last()));
    epochs.put(merged.id(), merged);
    if (epochs.size() > Epoch.PER_ACTOR_MAX && epochs.pollFirstEntry().getKey() == merged.id()) {
      return null;
    }
    return merged;
  }

  Collection<ActorId> actors() {
    return byActor.keySet();
  }

  /// Returns an actor's epochs in ID order.
  Collection<Epoch> of(ActorId actor) {
    NavigableMap<Long, Epoch> epochs = byActor.get(actor);
    return epochs == null ? Collections.emptyList() : epochs.values();
  }

  /// Returns the versions that may denote more than one transaction.
  ///
  /// Within one database, each epoch starts above the end of all earlier ones. The versions of an
  /// epoch that do not are contested. This also finds a copy that is older than the epochs kept.
  RangeSet contested(ActorId actor) {
    RangeSet contested = RangeSet.EMPTY;
    long reached = 0;
    for (Epoch epoch : of(actor)) {
      if (epoch.first() <= reached) {
        contested = contested.plus(epoch.first(), Math.min(epoch.last(), reached));
      }
      reached = Math.max(reached, epoch.last());
    }
    return contested;
  }

  EpochDigest digest() {
    long all = 0;
    long settled = 0;
    for (TreeMap<Long, Epoch> epochs : byActor.values()) {
      Epoch newest = epochs.lastEntry().getValue();
      settled = mix(mix(settled, newest.actor().high()), newest.actor().low());
      for (Epoch epoch : epochs.values()) {
        settled = mix(mix(settled, epoch.id()), epoch.first());
        settled = epoch.id() == newest.id() ? settled : mix(settled, epoch.last());
      }
      all = mix(all, newest.last());
    }
    return new EpochDigest(mix(all, settled), settled);
  }

  /// Returns the epochs that a peer with this digest may be missing.
  List<Epoch> missingFrom(EpochDigest peer) {
    EpochDigest local = digest();
    var missing = new ArrayList<Epoch>();
    if (local.settled() != peer.settled()) {
      byActor.values().forEach(epochs -> missing.addAll(epochs.values()));
    } else if (local.all() != peer.all()) {
      byActor.values().forEach(epochs -> missing.add(epochs.lastEntry().getValue()));
    }
    return missing;
  }
}
