package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.fork.Branch;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Remembers which [Branch]es of a fork this database has, within the caller's transaction.
///
/// The epochs show that only until a version is contested, so it is recorded before they change.
public final class BranchTable {
  private static final String NAME = "__vg_branch";

  private final EngineSql sql;
  private final Sites sites;
  private final EpochTable epochs;

  BranchTable(EngineSql sql, Sites sites, EpochTable epochs) {
    this.sql = sql;
    this.sites = sites;
    this.epochs = epochs;
  }

  /// Creates the table if the database does not have it yet.
  void create() {
    sql.connection()
        .exec(
            "CREATE TABLE IF NOT EXISTS "
                + NAME
                + "(actor BLOB NOT NULL, epoch INTEGER NOT NULL, last INTEGER NOT NULL,"
                + " PRIMARY KEY (actor, epoch)) WITHOUT ROWID");
  }

  /// Returns up to which version this database is known to have each epoch of an actor, by epoch ID.
  public Map<Long, Long> load(ActorId actor) {
    List<Epoch> known = epochs.load(actor);
    RangeSet contested = Epoch.contested(known);
    Map<Long, Long> recorded = recorded(actor);
    RangeSet unambiguous = versionsOf(actor).completeVersions().minus(contested);
    var ends = new HashMap<Long, Long>();
    for (Epoch epoch : known) {
      var branch = new Branch(epoch, contested);
      long last = Math.max(epoch.first() - 1, recorded.getOrDefault(epoch.id(), 0L));
      RangeSet stored = unambiguous;
      if (epochs.isOpen(epoch)) {
        last = Math.max(last, epochs.localHead());
      } else if (!branch.contestedUpTo(epoch.last()).isEmpty()) {
        // Without a record, an earlier release has stored the fork. It assumed that every branch is
        // recovered.
        long reissued = recorded.containsKey(epoch.id()) ? markedUpTo(branch) : epoch.last();
        stored = stored.plus(branch.contestedUpTo(reissued));
      }
      ends.put(epoch.id(), Math.min(epoch.last(), endOfRun(stored, last)));
    }
    return ends;
  }

  /// Returns the end of the consecutive versions that follow `version`, or `version` if none does.
  private static long endOfRun(RangeSet versions, long version) {
    return versions.ranges().stream()
        .filter(range -> range.first() <= version + 1 && version < range.last())
        .mapToLong(RangeSet.Range::last)
        .findFirst()
        .orElse(version);
  }

  /// Returns the IDs of the markers that are missing once the stored ones of these versions are reissued.
  public List<Long> missingMarkers(ActorId actor, RangeSet contested) {
    var missing = new ArrayList<Long>();
    Map<Long, Long> ends = load(actor);
    for (Epoch epoch : epochs.load(actor)) {
      var branch = new Branch(epoch, contested);
      RangeSet reissued = branch.contestedUpTo(ends.getOrDefault(epoch.id(), 0L));
      long last = reissued.isEmpty() ? 0 : reissued.ranges().getLast().last();
      if (last > 0 && markedUpTo(branch) < last) {
        missing.add(branch.markerId(last));
      }
    }
    return missing;
  }

  private long markedUpTo(Branch branch) {
    return branch.markedUpTo(
        epochs.actorsWithPossibleMarkers(branch.epoch()).stream()
            .map(actor -> new ActorRecord(actor, versionsOf(actor), epochs.load(actor))));
  }

  /// Adds what [#load] returns for another database, whose transactions were copied to this one.
  public void add(ActorId actor, Map<Long, Long> copied) {
    var ends = new HashMap<>(load(actor));
    copied.forEach((epoch, last) -> ends.merge(epoch, last, Math::max));
    save(actor, ends);
  }

  /// Records every epoch of the actor. One that `ends` omits is recorded as not stored.
  void save(ActorId actor, Map<Long, Long> ends) {
    sql.get("DELETE FROM " + NAME + " WHERE actor = ?1").bindBlob(1, actor.toBytes()).run();
    for (Epoch epoch : epochs.load(actor)) {
      sql.get("INSERT INTO " + NAME + " VALUES (?1, ?2, ?3)")
          .bindBlob(1, actor.toBytes())
          .bindLong(2, epoch.id())
          .bindLong(3, ends.getOrDefault(epoch.id(), 0L))
          .run();
    }
  }

  private Map<Long, Long> recorded(ActorId actor) {
    var ends = new HashMap<Long, Long>();
    if (sql.hasTable(NAME)) {
      sql.query("SELECT epoch, last FROM " + NAME + " WHERE actor = ?1", actor.toBytes())
          .forEach(row -> ends.put(row.columnLong(0), row.columnLong(1)));
    }
    return ends;
  }

  private ActorVersions versionsOf(ActorId actor) {
    Long site = sites.find(actor);
    return site == null ? ActorVersions.EMPTY : new VersionVectorTables(sql, sites).load(site);
  }
}
