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

  /// Returns how far this database is known to have each epoch of an actor.
  public List<Branch> load(ActorId actor) {
    List<Epoch> known = epochs.load(actor);
    RangeSet contested = Epoch.contested(known);
    Map<Long, Long> recorded = recorded(actor);
    // An earlier release has stored this fork. It assumed that every branch is recovered.
    boolean isUnrecorded = recorded.isEmpty() && !contested.isEmpty();
    RangeSet unambiguous = versionsOf(actor).completeVersions().minus(contested);
    var branches = new ArrayList<Branch>();
    for (Epoch epoch : known) {
      long last = Math.max(epoch.first() - 1, recorded.getOrDefault(epoch.id(), 0L));
      if (epochs.isOpen(epoch)) {
        last = Math.max(last, epochs.localHead());
      }
      last = isUnrecorded ? epoch.last() : Math.min(epoch.last(), endOfRun(unambiguous, last));
      branches.add(new Branch(actor, epoch.id(), last));
    }
    return branches;
  }

  /// Returns the end of the consecutive versions that follow `version`, or `version` if none does.
  private static long endOfRun(RangeSet versions, long version) {
    return versions.ranges().stream()
        .filter(range -> range.first() <= version + 1 && version < range.last())
        .mapToLong(RangeSet.Range::last)
        .findFirst()
        .orElse(version);
  }

  /// Returns the branches that need a marker once these versions of an actor are reissued.
  public List<Branch> unmarked(ActorId actor, RangeSet reissued) {
    var unmarked = new ArrayList<Branch>();
    Map<Long, Long> ends = byEpoch(load(actor));
    for (Epoch epoch : epochs.load(actor)) {
      long last = ends.getOrDefault(epoch.id(), 0L);
      if (last >= epoch.first() && reissued.intersects(epoch.first(), last)) {
        RangeSet ofBranch = reissued.intersect(RangeSet.of(epoch.first(), last));
        var branch = new Branch(actor, epoch.id(), ofBranch.ranges().getLast().last());
        if (!isMarked(branch)) {
          unmarked.add(branch);
        }
      }
    }
    return unmarked;
  }

  private boolean isMarked(Branch branch) {
    return epochs.actorsWithRandomBitsOf(branch.epoch()).stream()
        .anyMatch(other ->
            branch.isMarkedBy(new ActorRecord(other, versionsOf(other), epochs.load(other))));
  }

  /// Adds the branches of an actor that another database had, whose transactions were copied to this one.
  public void add(ActorId actor, List<Branch> copied) {
    var all = new ArrayList<>(load(actor));
    all.addAll(copied);
    save(actor, all);
  }

  /// Records every epoch of the actor. One that `branches` omits is recorded as not stored.
  void save(ActorId actor, List<Branch> branches) {
    sql.get("DELETE FROM " + NAME + " WHERE actor = ?1").bindBlob(1, actor.toBytes()).run();
    Map<Long, Long> ends = byEpoch(branches);
    for (Epoch epoch : epochs.load(actor)) {
      sql.get("INSERT INTO " + NAME + " VALUES (?1, ?2, ?3)")
          .bindBlob(1, actor.toBytes())
          .bindLong(2, epoch.id())
          .bindLong(3, ends.getOrDefault(epoch.id(), 0L))
          .run();
    }
  }

  private static Map<Long, Long> byEpoch(List<Branch> branches) {
    var ends = new HashMap<Long, Long>();
    branches.forEach(branch -> ends.merge(branch.epoch(), branch.last(), Math::max));
    return ends;
  }

  private Map<Long, Long> recorded(ActorId actor) {
    if (!sql.hasTable(NAME)) {
      return Map.of();
    }
    return byEpoch(
        sql.query("SELECT epoch, last FROM " + NAME + " WHERE actor = ?1", actor.toBytes())
            .map(row -> new Branch(actor, row.columnLong(0), row.columnLong(1))));
  }

  private ActorVersions versionsOf(ActorId actor) {
    Long site = sites.find(actor);
    return site == null ? ActorVersions.EMPTY : new VersionVectorTables(sql, sites).load(site);
  }
}
