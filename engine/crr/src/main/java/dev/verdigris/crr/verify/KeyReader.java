package dev.verdigris.crr.verify;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.crr.versions.EpochTable;
import dev.verdigris.crr.versions.VersionVectorTables;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.verify.LiveKey;
import dev.verdigris.verify.MergedVersions;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest.FindAbsent;
import dev.verdigris.verify.VerifyResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The reads of a [dev.verdigris.deletion.KeyComparison] on both nodes, within the current transaction.
/// They use the clocks, so a row that is hidden or in shadow storage counts as present.
final class KeyReader {
  /// A page ends with the key that reaches this size.
  private static final int PAGE_BYTES = 256 << 10;

  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final ClockRow clock = new ClockRow();

  KeyReader(EngineSql sql, Tables tables, Sites sites) {
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
  }

  /// See [LocalRows#read].
  LocalRows.Page readPage(TableRef ref, @Nullable PackedKey after, long lengthBelow, int rowsMax) {
    ReplicatedTable table = tables.findByIdentity(ref.name(), ref.keyColumns());
    var rows = new ArrayList<LiveKey>();
    var writers = new LinkedHashSet<Long>();
    PackedKey stoppedAt =
        table == null ? null : scan(table, after, lengthBelow, rowsMax, rows, writers);
    List<ActorId> actors =
        writers.stream().limit(FindAbsent.WRITERS_MAX).map(sites::actor).toList();
    return new LocalRows.Page(new FindAbsent(ref, rows, actors), stoppedAt);
  }

  private @Nullable PackedKey scan(
      ReplicatedTable table,
      @Nullable PackedKey after,
      long lengthBelow,
      int rowsMax,
      List<LiveKey> rows,
      Set<Long> writers) {
    int keys = table.keys().size();
    Statement clocks = sql.get(new TableSql(table).selectClocks(after != null));
    if (after != null) {
      KeyBinder.bind(clocks, after);
    }
    clocks.bindLong(after == null ? 1 : keys + 1, rowsMax);
    try {
      long bytes = 0;
      for (int scanned = 1; clocks.step(); scanned++) {
        clock.read(table, clocks, keys);
        PackedKey key = PackedKey.pack(SqlValues.read(clocks, 0, keys));
        if (clock.isAlive() && clock.causalLength() < lengthBelow) {
          rows.add(new LiveKey(key, clock.causalLength()));
          bytes += key.bytes().length;
          addWriters(writers);
        }
        // Half of the limit is left for the writers of the last row.
        if (scanned == rowsMax
            || bytes >= PAGE_BYTES
            || writers.size() >= FindAbsent.WRITERS_MAX / 2) {
          return key;
        }
      }
      return null;
    } finally {
      clocks.reset();
    }
  }

  private void addWriters(Set<Long> writers) {
    writers.add(clock.site());
    PackedCells cells = clock.cells();
    for (int column = 0; column < cells.columns(); column++) {
      if (cells.isPresent(column) && cells.site(column) != clock.site()) {
        writers.add(cells.site(column));
      }
    }
  }

  VerifyResponse.Absent findAbsent(FindAbsent request) {
    ReplicatedTable table =
        tables.findByIdentity(request.table().name(), request.table().keyColumns());
    List<LiveKey> absent = table == null ? request.rows() : absentAmong(table, request.rows());
    var versions = new TreeMap<ActorId, RangeSet>();
    var epochs = new ArrayList<Epoch>();
    for (ActorId writer : absent.isEmpty() ? List.<ActorId>of() : request.writers()) {
      Long site = sites.find(writer);
      if (site != null) {
        versions.put(writer, appliedVersions(site));
        epochs.addAll(new EpochTable(sql, sites).load(writer));
      }
    }
    return new VerifyResponse.Absent(absent, new MergedVersions(versions), epochs);
  }

  /// A row that has lost its clock is damaged, not deleted.
  private List<LiveKey> absentAmong(ReplicatedTable table, List<LiveKey> rows) {
    String select = new TableSql(table).selectClock();
    var states = new RowStates(sql, sites, table);
    var marks = new GcMarks(sql);
    var absent = new ArrayList<LiveKey>();
    for (LiveKey row : rows) {
      if (clock.load(table, KeyBinder.bind(sql.get(select), row.key()))
          ? clock.causalLength() < row.causalLength() || isCoveredTombstone(marks)
          : !states.hasRowWithoutClock(row.key())) {
        absent.add(row);
      }
    }
    return absent;
  }

  /// Such a tombstone may be collected before sync delivers it. The stale node has then adopted a horizon
  /// that covers it, and would not compare again.
  private boolean isCoveredTombstone(GcMarks marks) {
    return !clock.isAlive() && clock.version() <= marks.horizonOf(sites.actor(clock.site()));
  }

  private RangeSet appliedVersions(long site) {
    List<RangeSet.Range> parked =
        sql.query("SELECT version FROM __vg_parked WHERE site = ?1", site)
            .map(row -> new RangeSet.Range(row.columnLong(0), row.columnLong(0)));
    return new VersionVectorTables(sql, sites)
        .load(site)
        .completeVersions()
        .minus(RangeSet.ofAll(parked));
  }
}
