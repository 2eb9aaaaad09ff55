package dev.verdigris.crr;

import dev.verdigris.crdt.RowClock;
import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.merge.TableRows;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.crr.versions.VersionVectorTables;
import dev.verdigris.crr.versions.ViewFunctions;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.versionvector.VersionVectorDelta;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.LongConsumer;

/// Fills a new database with clocks, version logs and a version vector from another source. It runs
/// within the transactions of the caller, which writes the rows.
///
/// The order is: the tables, then each row's clock and log entries, then the logs, then the version
/// vector. Log entries are staged in an attached database, so memory use does not grow with the number
/// of rows.
public final class MetadataImporter implements AutoCloseable {
  private final Engine engine;
  private final EngineSql sql;
  private final Sites sites;
  private final VersionLog log;
  private final VersionVectorTables versionVectorTables;
  private final String insertStaged;
  private final String selectStaged;

  private MetadataImporter(Engine engine, String stagingSchema) {
    this.engine = engine;
    this.sql = engine.sql();
    this.sites = new Sites(sql);
    this.log = new VersionLog(sql);
    this.versionVectorTables = new VersionVectorTables(sql, sites);
    String staged = Names.quoted(stagingSchema) + ".vg_listed";
    this.insertStaged = "INSERT INTO " + staged + " VALUES (?1, ?2, ?3, ?4, ?5, ?6)";
    this.selectStaged =
        "SELECT site, version, seq, tbl, key, max(ts) OVER version, max(seq) OVER version FROM "
            + staged
            + " WINDOW version AS (PARTITION BY site, version)"
            + " ORDER BY site, version, seq, tbl, key";
    sql.connection()
        .exec(
            "CREATE TABLE IF NOT EXISTS "
                + staged
                + "(site INTEGER, version INTEGER, seq INTEGER, tbl INTEGER, key BLOB, ts"
                + " INTEGER)");
  }

  /// Starts an import into an empty database, or continues one.
  ///
  /// @param stagingSchema the attached database in which log entries are staged
  public static MetadataImporter begin(Connection target, ActorId actor, String stagingSchema) {
    ViewFunctions.register(target);
    return new MetadataImporter(Engine.open(target, actor), stagingSchema);
  }

  /// Starts replicating existing empty tables.
  public void replicate(List<String> tables) {
    tables.forEach(engine.alterations()::replicate);
    engine.alterations().finish();
  }

  /// Returns the importer of a replicated table. Call [#writeLogs] after the last table.
  public Rows rows(String table) {
    return new Rows(Objects.requireNonNull(engine.tables().find(table)));
  }

  /// Imports the clocks of one table.
  public final class Rows {
    private final ReplicatedTable table;
    private final TableRows rows;

    private Rows(ReplicatedTable table) {
      this.table = table;
      this.rows = new TableRows(sql, sites, table);
    }

    /// Returns the columns that have cells, in the order of [RowClock#cells].
    public List<String> columns() {
      return table.columns();
    }

    /// Normalizes and packs a key; see [ReplicatedTable#normalizeKey].
    public PackedKey normalizeKey(List<SqlValue> key) {
      return table.normalizeKey(key);
    }

    /// Writes a row's clock.
    ///
    /// @param key a key returned by [#normalizeKey]
    public void writeClock(PackedKey key, RowClock clock) {
      rows.importClock(key, clock);
    }

    /// Stages an entry for the row in the version's log.
    public void addLogEntry(PackedKey key, Stamp version, Seq seq, Timestamp timestamp) {
      sql.get(insertStaged)
          .bindLong(1, sites.ordinal(version.site()))
          .bindLong(2, version.version().value())
          .bindLong(3, seq.value())
          .bindLong(4, table.id())
          .bindBlob(5, key.bytes())
          .bindLong(6, timestamp.ntp64())
          .run();
    }
  }

  /// Writes the version logs from the staged entries.
  ///
  /// @param progress receives the number of versions written so far
  /// @return the total number of versions
  public long writeLogs(LongConsumer progress) {
    Statement rows = sql.get(selectStaged);
    long versions = 0;
    boolean more = rows.step();
    while (more) {
      var version = new StagedVersion(rows);
      log.write(
          version.site,
          version.version,
          new VersionLog.Header(version.timestamp, version.last, null),
          () -> version);
      more = version.hasNextVersion;
      progress.accept(++versions);
    }
    rows.reset();
    return versions;
  }

  /// Streams the staged entries of one version, and stops at the first entry of the next.
  private static final class StagedVersion implements Iterator<VersionLog.Entry> {
    private final Statement rows;
    private final long site;
    private final long version;
    private final Timestamp timestamp;
    private final Seq last;
    private boolean isOnRow = true;
    private boolean hasNextVersion = true;
    private boolean hasEnded;

    StagedVersion(Statement rows) {
      this.rows = rows;
      this.site = rows.columnLong(0);
      this.version = rows.columnLong(1);
      this.timestamp = new Timestamp(rows.columnLong(5));
      this.last = new Seq(rows.columnLong(6));
    }

    @Override
    public boolean hasNext() {
      if (!isOnRow && !hasEnded) {
        hasNextVersion = rows.step();
        isOnRow = hasNextVersion && rows.columnLong(0) == site && rows.columnLong(1) == version;
        hasEnded = !isOnRow;
      }
      return isOnRow;
    }

    @Override
    public VersionLog.Entry next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      isOnRow = false;
      return new VersionLog.Entry(
          new Seq(rows.columnLong(2)), (int) rows.columnLong(3), rows.requireBlob(4));
    }
  }

  /// Records that all of an actor's versions up to `head`, except the gaps, have been applied.
  public void saveActorVersions(ActorId actor, DbVersion head, RangeSet gaps) {
    versionVectorTables.save(
        new VersionVectorDelta(
            actor,
            head,
            List.of(),
            gaps.ranges(),
            Collections.emptyNavigableMap(),
            Collections.emptySortedSet()));
  }

  public void saveMembership(int clusterId, List<PersistedMember> members) {
    var table = new MemberTable(sql);
    table.setClusterId(clusterId);
    table.replace(members);
  }

  @Override
  public void close() {
    engine.close();
  }
}
