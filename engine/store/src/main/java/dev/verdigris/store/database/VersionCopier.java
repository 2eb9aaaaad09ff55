package dev.verdigris.store.database;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.fork.Reissuer;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Copies transactions from a node's database into the snapshot or backup that is about to replace it.
final class VersionCopier {
  private final ChangesReader previous;
  private final Replica replacement;
  private final ActorRecords epochs;

  /// @param replacement has a new actor ID, and has merged the epochs of `previous`
  VersionCopier(EngineSql previous, Replica replacement) {
    this.previous = new ChangesReader(previous);
    this.replacement = replacement;
    epochs = replacement.loadEpochs().records();
  }

  /// Copies the transactions of one actor that the replacement may lack.
  ///
  /// @param available the actor's versions in the previous database
  void copy(ActorId actor, ActorVersions available) {
    RangeSet stored =
        replacement.versionVector().getOrDefault(actor, ActorVersions.EMPTY).completeVersions();
    RangeSet missing = available.completeVersions().minus(stored);
    RangeSet inBoth = available.completeVersions().intersect(stored);
    read(actor, missing, replacement::apply);
    reissue(actor, inBoth.intersect(Epoch.contested(epochs.get(actor).epochs())));
  }

  /// After a fork, the replacement can have another transaction under the same number, and the previous database
  /// may have the only copy of its own.
  private void reissue(ActorId forked, RangeSet contested) {
    ActorId unused = replacement.actor();
    ActorId newActor =
        Reissuer.actorAbove(forked, new ActorId(unused.high(), ~unused.low() ^ forked.low()));
    var reissuer = new Reissuer(newActor, version -> replacement.apply(List.of(version)));
    read(forked, contested, changesets -> changesets.forEach(reissuer::add));
    reissuer.finish();
  }

  private void read(ActorId actor, RangeSet versions, Consumer<List<Changeset>> onVersion) {
    for (RangeSet.Range range : versions.ranges()) {
      for (long version = range.first(); version <= range.last(); version++) {
        var changesets = new ArrayList<Changeset>();
        previous.readAll(new Need.Whole(actor, VersionRange.of(version, version)), changesets::add);
        onVersion.accept(changesets);
      }
    }
  }
}
