package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.Epoch;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Stores the [Epoch]s of all actors, within the caller's transaction.
///
/// The epoch in which the local actor wrote last is *open*: it ends at the local head. A process
/// therefore writes to this table only in its first local transaction. Release 0.1.0 ignores the
/// table, and what it writes counts as part of the open epoch.
public final class EpochTable {
  private final EngineSql sql;
  private final Sites sites;

  public EpochTable(EngineSql sql, Sites sites) {
    this.sql = sql;
    this.sites = sites;
  }

  public BranchTable branches() {
    return new BranchTable(sql, sites, this);
  }

  /// Creates the table if the database does not have it yet.
  public void create() {
    sql.connection()
        .exec(
            """
            CREATE TABLE IF NOT EXISTS __vg_epoch(actor BLOB NOT NULL, id INTEGER NOT NULL,
              first INTEGER NOT NULL, last INTEGER NOT NULL, is_open INTEGER NOT NULL,
              PRIMARY KEY (actor, id)) WITHOUT ROWID
            """);
    branches().create();
  }

  /// Returns the epochs of all actors. Local versions from before the first recorded epoch form the
  /// [legacy epoch][Epoch#LEGACY_ID].
  public ActorRecords load() {
    ActorRecords records = ActorRecords.EMPTY;
    if (exists()) {
      var epochs = new ArrayList<Epoch>();
      Statement rows = sql.get("SELECT actor, id, first, last FROM __vg_epoch ORDER BY actor, id");
      while (rows.step()) {
        ActorId actor = ActorId.ofBytes(rows.requireBlob(0));
        if (!epochs.isEmpty() && !epochs.getLast().actor().equals(actor)) {
          records = records.withEpochs(epochs.getLast().actor(), epochs);
          epochs.clear();
        }
        epochs.add(new Epoch(actor, rows.columnLong(1), rows.columnLong(2), rows.columnLong(3)));
      }
      rows.reset();
      records = epochs.isEmpty() ? records : records.withEpochs(epochs.getLast().actor(), epochs);
    }
    return records.withEpochs(sites.actor(Sites.OWN), loadLocal());
  }

  /// Returns the epochs of one actor.
  public List<Epoch> load(ActorId actor) {
    if (actor.equals(sites.actor(Sites.OWN))) {
      return loadLocal();
    }
    if (!exists()) {
      return List.of();
    }
    return sql.query("SELECT id, first, last FROM __vg_epoch WHERE actor = ?1", actor.toBytes())
        .map(row -> new Epoch(actor, row.columnLong(0), row.columnLong(1), row.columnLong(2)));
  }

  /// Returns a test for [Epoch#mayBeOfReissue], which reads each actor's epochs once.
  public Predicate<ActorId> reissuingActors() {
    var results = new HashMap<ActorId, Boolean>();
    return actor -> results.computeIfAbsent(actor, each -> Epoch.mayBeOfReissue(load(each)));
  }

  /// Returns the epochs of the local actor, in ID order.
  public List<Epoch> loadLocal() {
    ActorId self = sites.actor(Sites.OWN);
    long head = localHead();
    List<Epoch> epochs =
        !exists()
            ? List.of()
            : sql.query(
                    "SELECT id, first, max(last, iif(is_open, ?2, 0)) FROM __vg_epoch WHERE actor ="
                        + " ?1 ORDER BY id",
                    self.toBytes(),
                    head)
                .map(row ->
                    new Epoch(self, row.columnLong(0), row.columnLong(1), row.columnLong(2)));
    return head > 0 && epochs.isEmpty()
        ? List.of(new Epoch(self, Epoch.LEGACY_ID, 1, head))
        : epochs;
  }

  /// Returns whether the local actor has written its latest versions in this epoch.
  boolean isOpen(Epoch epoch) {
    String query = "SELECT 1 FROM __vg_epoch WHERE actor = ?1 AND id = ?2 AND is_open";
    return epoch.actor().equals(sites.actor(Sites.OWN))
        && exists()
        && sql.query(query, epoch.actor().toBytes(), epoch.id()).exist();
  }

  /// Returns the actors that may have a marker for an epoch.
  List<ActorId> actorsWithPossibleMarkers(Epoch epoch) {
    String query = "SELECT DISTINCT actor FROM __vg_epoch WHERE first = last AND id <= ?1";
    return sql.query(query, Epoch.rangeId(Epoch.VALUE_MAX, epoch.last()))
        .map(row -> ActorId.ofBytes(row.requireBlob(0)));
  }

  /// A database that only release 0.1.0 has opened lacks the table.
  private boolean exists() {
    return sql.hasTable("__vg_epoch");
  }

  /// Returns the last version of the local actor.
  public long localHead() {
    return new VersionVectorTables(sql, sites).load(Sites.OWN).head().value();
  }

  /// Opens a local epoch. Call it before the epoch's first version is logged.
  public void open(long id, long first) {
    close();
    insert(new Epoch(sites.actor(Sites.OWN), id, first, first), true);
  }

  /// Ends the open epoch at the local head.
  void close() {
    long head = localHead();
    if (head == 0) {
      return;
    }
    ActorId actor = sites.actor(Sites.OWN);
    if (!Epoch.contested(loadLocal()).isEmpty()) {
      branches()
          .save(actor, branches().load(actor)); // It may have written since it learned of the fork.
    }
    byte[] self = actor.toBytes();
    sql.get("UPDATE __vg_epoch SET last = max(last, ?2), is_open = 0 WHERE actor = ?1 AND is_open")
        .bindBlob(1, self)
        .bindLong(2, head)
        .run();
    sql.get(
            "INSERT INTO __vg_epoch SELECT ?1, ?2, 1, ?3, 0 "
                + "WHERE NOT EXISTS (SELECT 1 FROM __vg_epoch WHERE actor = ?1)")
        .bindBlob(1, self)
        .bindLong(2, Epoch.LEGACY_ID)
        .bindLong(3, head)
        .run();
  }

  /// Merges an epoch that a peer reported. Call it before the versions that came with it are stored.
  public void save(Epoch epoch) {
    if (mayContestVersions(epoch)) {
      Map<Long, Long> stored = branches().load(epoch.actor());
      merge(epoch);
      branches().save(epoch.actor(), stored);
    } else {
      merge(epoch);
    }
  }

  /// An epoch of the local actor can also contest the versions that it writes next.
  private boolean mayContestVersions(Epoch epoch) {
    return epoch.actor().equals(sites.actor(Sites.OWN))
        || sql.query(
                "SELECT 1 FROM __vg_epoch WHERE actor = ?1"
                    + " AND (id < ?2 AND last >= ?3 OR id > ?2 AND first <= ?4)",
                epoch.actor().toBytes(),
                epoch.id(),
                epoch.first(),
                epoch.last())
            .exist();
  }

  private void merge(Epoch epoch) {
    bind(
            sql.get(
                "UPDATE __vg_epoch SET first = min(first, ?3), last = max(last, ?4) "
                    + "WHERE actor = ?1 AND id = ?2"),
            epoch)
        .run();
    if (sql.connection().changes() == 0) {
      insert(epoch, false);
    }
  }

  private void insert(Epoch epoch, boolean isOpen) {
    bind(
            sql.get(
                "INSERT INTO __vg_epoch VALUES (?1, ?2, ?3, ?4, ?5) "
                    + "ON CONFLICT DO UPDATE SET is_open = ?5"),
            epoch)
        .bindLong(5, isOpen ? 1 : 0)
        .run();
    sql.get(
            "DELETE FROM __vg_epoch WHERE actor = ?1 AND id <= (SELECT id FROM __vg_epoch "
                + "WHERE actor = ?1 ORDER BY id DESC LIMIT 1 OFFSET ?2)")
        .bindBlob(1, epoch.actor().toBytes())
        .bindLong(2, Epoch.PER_ACTOR_MAX)
        .run();
  }

  private static Statement bind(Statement statement, Epoch epoch) {
    return statement
        .bindBlob(1, epoch.actor().toBytes())
        .bindLong(2, epoch.id())
        .bindLong(3, epoch.first())
        .bindLong(4, epoch.last());
  }
}
