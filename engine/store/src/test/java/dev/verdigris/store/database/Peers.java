package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Need;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Exchanges changesets between replicas in tests.
final class Peers {
  private Peers() {}

  /// Returns all versions that a replica has written itself.
  static List<Changeset> writtenBy(Replica replica) {
    var changesets = new ArrayList<Changeset>();
    replica.read(new Need.Whole(replica.actor(), VersionRange.of(1, 1_000)), changesets::add);
    return changesets;
  }

  /// Sends the versions that `to` is missing, as sync does.
  static void sendMissing(Replica from, Replica to) {
    var changesets = new ArrayList<Changeset>();
    from.versionVector()
        .forEach((actor, versions) -> {
          var stored =
              to.versionVector().getOrDefault(actor, ActorVersions.EMPTY).completeVersions();
          versions
              .completeVersions()
              .minus(stored)
              .ranges()
              .forEach(range ->
                  from.read(
                      new Need.Whole(actor, VersionRange.of(range.first(), range.last())),
                      changesets::add));
        });
    to.apply(changesets);
  }

  /// Applies changesets one by one. As in a sync, each awaits the earlier versions of its writer. A broadcast
  /// never delivers DDL before those.
  static void applyAsFromSync(Replica to, List<Changeset> changesets) {
    var awaited = new TreeMap<ActorId, RangeSet>();
    for (Changeset changeset : changesets) {
      if (changeset instanceof Changeset.Full full) {
        awaited.merge(full.actor(), RangeSet.of(1, full.version().value()), RangeSet::plus);
      }
      var provisional = new ProvisionalState(Dependencies.of(awaited), Dependencies.NONE);
      to.apply(new Effect.Apply(List.of(changeset), List.of(), RangeSet.EMPTY, provisional));
    }
  }

  /// Has a stale replica compare its keys with a peer.
  static LocalRows.Outcome compareKeys(Replica stale, Replica peer) {
    var versions = new TreeMap<ActorId, RangeSet>();
    peer.versionVector().forEach((actor, known) -> versions.put(actor, known.completeVersions()));
    versions.values().removeIf(RangeSet::isEmpty);
    var task = new Effect.CompareKeys(peer.actor(), peer.loadGcState().horizon(), versions);
    return new KeyComparison(task, stale.localRows(_ -> {}))
        .run(request -> peer.verify(request, _ -> {}));
  }

  /// Sends all versions, including those that `to` has, and asserts that none is parked.
  static void sendAll(Replica from, Replica to) {
    from.versionVector()
        .forEach((actor, versions) -> {
          var changesets = new ArrayList<Changeset>();
          from.read(
              new Need.Whole(actor, VersionRange.of(1, versions.head().value())), changesets::add);
          assertThat(to.apply(changesets).parked()).isEmpty();
        });
  }

  /// Runs [#sendAll] twice between all pairs, to include the writes that replicas make in response.
  static void sendAllBetween(List<Replica> replicas) {
    for (int round = 0; round < 2; round++) {
      for (Replica from : replicas) {
        replicas.stream().filter(to -> to != from).forEach(to -> sendAll(from, to));
      }
    }
  }

  /// Like [#sendMissing], but also completes partial versions, and asserts that none is parked.
  static void syncMissing(Replica from, Replica to) {
    from.versionVector()
        .forEach((actor, sourceVersions) -> {
          ActorVersions targetVersions =
              to.versionVector().getOrDefault(actor, ActorVersions.EMPTY);
          var needs = new ArrayList<Need>();
          sourceVersions
              .completeVersions()
              .minus(targetVersions.completeVersions())
              .ranges()
              .forEach(range ->
                  needs.add(new Need.Whole(actor, VersionRange.of(range.first(), range.last()))));
          for (Map.Entry<DbVersion, PartialVersion> partial :
              targetVersions.partials().entrySet()) {
            needs.add(new Need.Part(actor, partial.getKey(), partial.getValue().missing()));
          }
          var changesets = new ArrayList<Changeset>();
          needs.forEach(need -> from.read(need, changesets::add));
          assertThat(to.apply(changesets).parked()).isEmpty();
        });
  }

  /// Makes a replica roll back whenever it stores a new clock of table `t` that satisfies the
  /// condition, so that it parks the version. Dropping the trigger `rejects` ends that.
  static void failClockInserts(Replica replica, String condition) {
    failClockInserts(replica, condition, "ROLLBACK");
  }

  /// @param resolution the first argument of `RAISE`
  static void failClockInserts(Replica replica, String condition, String resolution) {
    replica
        .connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock WHEN "
                + condition
                + " BEGIN SELECT RAISE("
                + resolution
                + ", 'injected'); END");
  }
}
