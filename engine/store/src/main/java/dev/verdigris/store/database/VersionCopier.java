package dev.verdigris.store.database;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.versions.BranchTable;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.crr.versions.EpochTable;
import dev.verdigris.crr.versions.ProvisionalVersionsTable;
import dev.verdigris.crr.versions.VersionVectorTables;
import dev.verdigris.fork.Reissuer;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Need;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Copies transactions from a node's database into the snapshot or backup that is about to replace it.
final class VersionCopier {
  private final EngineSql previous;
  private final ChangesReader changes;
  private final Replica replacement;
  private final ActorRecords epochs;

  /// The provisional versions of the replacement, before it has got those of the previous database.
  private final ProvisionalState incomplete;

  /// @param replacement has a new actor ID, and has merged the epochs of `previous`
  VersionCopier(EngineSql previous, Replica replacement) {
    this.previous = previous;
    changes = new ChangesReader(previous);
    this.replacement = replacement;
    epochs = replacement.loadEpochs().records();
    incomplete = replacement.loadProvisionalVersions();
  }

  /// Copies the transactions of all actors. The provisional versions of both databases stay so, apart from
  /// those of which the previous database has a whole copy.
  void copyAll() {
    var sites = new Sites(previous);
    ActorId previousActor = sites.actor(Sites.OWN);
    SortedMap<ActorId, ActorVersions> available = new VersionVectorTables(previous, sites).load();
    ProvisionalState carriedOver = ProvisionalVersionsTable.load(previous);
    ProvisionalState both = incomplete.plus(carriedOver);
    save(both);
    var whole = new TreeMap<ActorId, RangeSet>();
    available.forEach((actor, versions) -> {
      copy(actor, versions);
      copyBranches(actor);
      RangeSet stored = versions.completeVersions().minus(contested(actor));
      whole.put(actor, carriedOver.settledOn(previousActor, actor, stored));
    });
    save(both.minus(Dependencies.of(whole)));
  }

  /// Copies only the transactions of the node itself, because the rest of its database may be damaged. If
  /// other actors may have overwritten some of their cells, they are provisional until sync has brought those.
  ///
  /// @param actor that of the previous database
  void copyOwn(ActorId actor) {
    Dependencies whole = wholeInReplacement();
    var available = new TreeMap<ActorId, RangeSet>();
    new VersionVectorTables(previous, new Sites(previous))
        .load()
        .forEach((each, versions) -> available.put(each, versions.completeVersions()));
    RangeSet own = Objects.requireNonNullElse(available.remove(actor), RangeSet.EMPTY);
    RangeSet missing = own.minus(storedInReplacement(actor));
    RangeSet reused = own.minus(missing).intersect(contested(actor));
    RangeSet completed = own.minus(missing).intersect(incomplete.listed(actor)).minus(reused);

    read(actor, missing, replacement::apply);
    // A reissued change is no longer the node's own, so another restore would not copy it.
    reissue(actor, reused.plus(completed), isMissingFromReplacement(actor, completed));
    copyBranches(actor);

    ProvisionalState provisional = incomplete.minus(versionsOf(actor, completed));
    ProvisionalState carriedOver = ProvisionalVersionsTable.load(previous).minus(whole);
    if (!carriedOver.listed(actor).isEmpty()) {
      provisional = provisional.plus(carriedOver);
    }
    RangeSet copied = missing.plus(completed);
    Dependencies sinceBackup =
        Dependencies.of(available)
            .map((each, versions) -> versions.minus(storedInReplacement(each)));
    Dependencies needed = OverwritingVersions.among(sinceBackup, copied, changes);
    if (!needed.isEmpty()) {
      Dependencies awaited = provisional.awaited().plus(needed).plus(versionsOf(actor, copied));
      provisional = new ProvisionalState(awaited.limited(actor), provisional.stranded());
    }
    save(provisional);
  }

  private static Dependencies versionsOf(ActorId actor, RangeSet versions) {
    return Dependencies.of(Collections.singletonMap(actor, versions));
  }

  /// Identifies a change within its version.
  private record Cell(DbVersion version, String table, PackedKey key, String column) {
    Cell(Changeset.Full chunk, Change change) {
      this(chunk.version(), change.table(), change.key(), change.column());
    }
  }

  /// Returns a test that rejects the changes of these versions that the replacement has.
  private Predicate<Cell> isMissingFromReplacement(ActorId actor, RangeSet versions) {
    var stored = new HashSet<Cell>();
    for (RangeSet.Range range : versions.ranges()) {
      replacement.read(
          new Need.Whole(actor, VersionRange.of(range.first(), range.last())),
          changeset -> {
            if (changeset instanceof Changeset.Full chunk) {
              chunk.changes().forEach(change -> stored.add(new Cell(chunk, change)));
            }
          });
    }
    return Predicate.not(stored::contains);
  }

  private Dependencies wholeInReplacement() {
    var whole = new TreeMap<ActorId, RangeSet>();
    replacement
        .versionVector()
        .forEach((actor, versions) ->
            whole.put(
                actor,
                incomplete.settledAmong(
                    actor, versions.completeVersions().minus(contested(actor)))));
    return Dependencies.of(whole);
  }

  private RangeSet storedInReplacement(ActorId actor) {
    return replacement.versionVector().getOrDefault(actor, ActorVersions.EMPTY).completeVersions();
  }

  private void save(ProvisionalState provisional) {
    replacement.apply(new Effect.Apply(List.of(), List.of(), RangeSet.EMPTY, provisional));
  }

  /// Copies the transactions of one actor that the replacement may lack.
  ///
  /// @param available the actor's versions in the previous database
  private void copy(ActorId actor, ActorVersions available) {
    RangeSet stored = storedInReplacement(actor);
    RangeSet missing = available.completeVersions().minus(stored);
    RangeSet inBoth = available.completeVersions().intersect(stored);
    read(actor, missing, replacement::apply);
    reissue(actor, inBoth.intersect(contested(actor).plus(incomplete.listed(actor))), _ -> true);
  }

  /// The node publishes their markers after its start.
  private void copyBranches(ActorId actor) {
    if (!contested(actor).isEmpty()) {
      branchesOf(replacement.sql()).add(actor, branchesOf(previous).load(actor));
    }
  }

  private static BranchTable branchesOf(EngineSql sql) {
    return new EpochTable(sql, new Sites(sql)).branches();
  }

  private RangeSet contested(ActorId actor) {
    return Epoch.contested(epochs.get(actor).epochs());
  }

  /// The replacement can have a version's number without its changes: another transaction after a fork, or a
  /// provisional version. The previous database may have the only copy of those changes.
  private void reissue(ActorId writer, RangeSet versions, Predicate<Cell> isWanted) {
    ActorId unused = replacement.actor();
    ActorId newActor =
        Reissuer.actorAbove(writer, new ActorId(unused.high(), ~unused.low() ^ writer.low()));
    var reissuer = new Reissuer(newActor, version -> replacement.apply(List.of(version)));
    read(
        writer,
        versions,
        changesets -> changesets.forEach(each -> reissuer.add(filter(each, isWanted))));
    reissuer.finish();
  }

  private static Changeset filter(Changeset changeset, Predicate<Cell> isWanted) {
    return changeset instanceof Changeset.Full chunk
        ? new Changeset.Full(
            chunk.actor(),
            chunk.version(),
            chunk.changes().stream().filter(each -> isWanted.test(new Cell(chunk, each))).toList(),
            chunk.seqs(),
            chunk.lastSeq(),
            chunk.timestamp())
        : changeset;
  }

  private void read(ActorId actor, RangeSet versions, Consumer<List<Changeset>> onVersion) {
    for (RangeSet.Range range : versions.ranges()) {
      for (long version = range.first(); version <= range.last(); version++) {
        var changesets = new ArrayList<Changeset>();
        changes.readAll(new Need.Whole(actor, VersionRange.of(version, version)), changesets::add);
        onVersion.accept(changesets);
      }
    }
  }
}
