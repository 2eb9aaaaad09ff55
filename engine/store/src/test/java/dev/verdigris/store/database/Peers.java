package dev.verdigris.store.database;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import java.util.ArrayList;
import java.util.List;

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
        .forEach(
            (actor, versions) -> {
              var stored =
                  to.versionVector().getOrDefault(actor, ActorVersions.EMPTY).completeVersions();
              versions
                  .completeVersions()
                  .minus(stored)
                  .ranges()
                  .forEach(
                      range ->
                          from.read(
                              new Need.Whole(actor, VersionRange.of(range.first(), range.last())),
                              changesets::add));
            });
    to.apply(changesets);
  }

  /// Makes a replica roll back whenever it stores a new clock of table `t` that satisfies the
  /// condition, so that it parks the version. Dropping the trigger `rejects` ends that.
  static void failClockInserts(Replica replica, String condition) {
    replica
        .connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock WHEN "
                + condition
                + " BEGIN SELECT RAISE(ROLLBACK, 'injected'); END");
  }
}
