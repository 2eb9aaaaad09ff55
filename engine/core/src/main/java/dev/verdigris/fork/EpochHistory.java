package dev.verdigris.fork;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.EpochDigest;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The known epochs of all actors. Merging is commutative, associative and idempotent, so nodes
/// that exchange their epochs find the same contested versions.
final class EpochHistory {
  private final VersionVectorView view;

  /// @param view stores the epochs
  EpochHistory(VersionVectorView view) {
    this.view = view;
  }

  /// Merges an epoch.
  ///
  /// @return the epoch as it is now known, or null if nothing has changed
  @Nullable Epoch add(Epoch epoch) {
    var epochs = new ArrayList<>(of(epoch.actor()));
    int index = epochs.size();
    while (index > 0 && epochs.get(index - 1).id() >= epoch.id()) {
      index--;
    }
    Epoch known =
        index < epochs.size() && epochs.get(index).id() == epoch.id() ? epochs.remove(index) : null;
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
    epochs.add(index, merged);
    if (epochs.size() > Epoch.PER_ACTOR_MAX && epochs.removeFirst().id() == merged.id()) {
      return null;
    }
    view.setEpochs(epoch.actor(), epochs);
    return merged;
  }

  /// Returns an actor's epochs in ID order.
  List<Epoch> of(ActorId actor) {
    return view.records().get(actor).epochs();
  }

  /// See [Epoch#contested].
  RangeSet contested(ActorId actor) {
    return Epoch.contested(of(actor));
  }

  /// Returns the digests for peers that exchange whole states. It visits all actors.
  EpochDigest digest() {
    long all = 0;
    long settled = 0;
    for (ActorRecord record : view.records()) {
      if (record.epochs().isEmpty()) {
        continue;
      }
      Epoch newest = record.epochs().getLast();
      settled = mix(mix(settled, newest.actor().high()), newest.actor().low());
      for (Epoch epoch : record.epochs()) {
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
      view.records().forEach(record -> missing.addAll(record.epochs()));
    } else if (local.all() != peer.all()) {
      view.records().stream(ActorGroup.ALL)
          .filter(record -> !record.epochs().isEmpty())
          .forEach(record -> missing.add(record.epochs().getLast()));
    }
    return missing;
  }
}
