package dev.verdigris.crr.verify;

import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.LocalNames;
import dev.verdigris.crr.versions.ChunkBuffer;
import dev.verdigris.crr.versions.EpochTable;
import dev.verdigris.crr.versions.VersionVectorTables;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.fork.ContestedVersions;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.SqlValue;
import dev.verdigris.verify.KeyRange;
import dev.verdigris.verify.MergedVersions;
import dev.verdigris.verify.RowHash;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers the verification requests that only read, each in a transaction of its own. Works on any
/// connection, including a read-only one. A table that the database does not know counts as empty.
public final class ContentReader {
  /// A fetch ends before the row that exceeds this size, unless that row is its first.
  private static final int FETCH_BYTES_MAX = 4 << 20;

  /// Beyond this many actors, a response lists only the newest ones that still have rows.
  private static final int MERGED_ACTORS_MAX = 32_768;

  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;

  public ContentReader(EngineSql sql) {
    this.sql = sql;
    tables = new Tables(sql);
    sites = new Sites(sql);
  }

  /// @throws IllegalArgumentException if the request does not only read
  public VerifyResponse read(VerifyRequest request) {
    return inTransaction(() ->
        switch (request) {
          case VerifyRequest.ListTables() ->
              new VerifyResponse.TableList(
                  tables.all().stream().map(ContentReader::refOf).toList(),
                  new GcMarks(sql).knownLengths());
          case VerifyRequest.Digest digest -> digest(digest);
          case VerifyRequest.ListRows list -> listRows(list);
          case VerifyRequest.Fetch fetch -> fetch(fetch);
          case VerifyRequest.ListCollected() ->
              new VerifyResponse.Collected(
                  sites.actor(Sites.OWN),
                  new GcMarks(sql).knownLengths(),
                  new GcMarks(sql).lamportTime());
          case VerifyRequest.FindAbsent find -> new KeyReader(sql, tables, sites).findAbsent(find);
          case VerifyRequest.Repair _, VerifyRequest.Recheck _ ->
              throw new IllegalArgumentException(
                  "not a read request: " + request.getClass().getSimpleName());
        });
  }

  /// See [LocalRows#read].
  public LocalRows.Page readKeys(
      TableRef table, @Nullable PackedKey after, long lengthBelow, int rowsMax) {
    return inTransaction(
        () -> new KeyReader(sql, tables, sites).readPage(table, after, lengthBelow, rowsMax));
  }

  /// Returns the local names of the tables that the schema has.
  public SortedMap<TableRef, LocalNames> localNames() {
    return inTransaction(() -> {
      var names = new TreeMap<TableRef, LocalNames>();
      for (ReplicatedTable table : tables.present()) {
        var columns = new HashMap<String, String>();
        for (int column = 0; column < table.columns().size(); column++) {
          columns.put(table.columnIdentity(column), table.columns().get(column));
        }
        names.put(refOf(table), new LocalNames(table.name(), columns));
      }
      return names;
    });
  }

  private <T> T inTransaction(Supplier<T> work) {
    sql.control("BEGIN");
    try {
      tables.refresh();
      return work.get();
    } finally {
      if (sql.connection().inTransaction()) {
        sql.control("COMMIT");
      }
    }
  }

  private static TableRef refOf(ReplicatedTable table) {
    return new TableRef(table.identity(), table.keys().size());
  }

  private VerifyResponse digest(VerifyRequest.Digest request) {
    var sums = new long[request.buckets()];
    long[] rows = {0};
    PackedKey stoppedAt =
        scan(
            request.table(),
            request.range(),
            request.rowsMax(),
            request.tombstonesAbove(),
            (keyHash, rowHash, isTombstone, _) -> {
              sums[RowHash.bucket(keyHash, sums.length)] += rowHash;
              rows[0] += isTombstone ? 0 : 1;
            });
    return new VerifyResponse.Sums(rows[0], stoppedAt, Arrays.stream(sums).boxed().toList());
  }

  private VerifyResponse listRows(VerifyRequest.ListRows request) {
    var hashes = new TreeMap<PackedKey, Long>();
    scan(
        request.table(),
        request.range(),
        request.rowsMax(),
        request.tombstonesAbove(),
        (keyHash, rowHash, _, key) -> {
          if (request.selected().contains(RowHash.bucket(keyHash, VerifyRequest.BUCKETS_MAX))) {
            hashes.put(key.get(), rowHash);
          }
        });
    return new VerifyResponse.RowHashes(hashes);
  }

  private @Nullable PackedKey scan(
      TableRef ref,
      KeyRange range,
      int rowsMax,
      long tombstonesAbove,
      RangeScanner.Visitor visitor) {
    ReplicatedTable table = tables.findByIdentity(ref.name(), ref.keyColumns());
    return table == null
        ? null
        : new RangeScanner(sql, table, tombstonesAbove).scan(range, rowsMax, visitor);
  }

  private VerifyResponse fetch(VerifyRequest.Fetch request) {
    ReplicatedTable table =
        tables.findByIdentity(request.table().name(), request.table().keyColumns());
    List<RowState> rows =
        table == null
            ? request.keys().stream().map(RowState::absent).toList()
            : readRows(table, request.keys());
    if (table != null && request.withPositions()) {
      rows = new LogPositions(sql, sites, table).addTo(rows);
    }
    SortedMap<ActorId, ActorVersions> versions = new VersionVectorTables(sql, sites).load();
    var marks = new GcMarks(sql);
    return new VerifyResponse.Rows(
        mergedVersions(versions),
        marks.knownLengths().of(request.table().name()),
        rows,
        table == null ? List.of() : new DropMarks(sql, tables).columns(table),
        deletionBacklog(marks, versions));
  }

  /// See [VerifyResponse.Rows#deletionBacklog]. That of an incomplete comparison equals no other node's.
  private long deletionBacklog(GcMarks marks, SortedMap<ActorId, ActorVersions> versions) {
    if (marks.isComparing()) {
      return sites.actor(Sites.OWN).low() | 1;
    }
    return marks
        .horizon()
        .entries()
        .mapToLong(entry -> {
          RangeSet stored =
              versions.getOrDefault(entry.actor(), ActorVersions.EMPTY).completeVersions();
          return RangeSet.of(1, entry.version()).minus(stored).count() * (entry.actor().low() | 1);
        })
        .sum();
  }

  private List<RowState> readRows(ReplicatedTable table, List<PackedKey> keys) {
    var states = new RowStates(sql, sites, table);
    var rows = new ArrayList<RowState>();
    long bytes = 0;
    for (PackedKey key : keys) {
      RowState row = states.read(key);
      bytes +=
          key.bytes().length
              + row.cells().values().stream().mapToLong(cell -> sizeOf(cell.value())).sum();
      if (bytes > FETCH_BYTES_MAX && !rows.isEmpty()) {
        break;
      }
      rows.add(row);
    }
    return rows;
  }

  private MergedVersions mergedVersions(SortedMap<ActorId, ActorVersions> all) {
    var merged = new TreeMap<ActorId, RangeSet>();
    if (all.size() <= MERGED_ACTORS_MAX) {
      all.forEach((actor, versions) -> merged.put(actor, versions.completeVersions()));
    } else {
      // A row of an omitted actor counts as in flight. An invented actor stands for all of them, so
      // that only a replica with the same version vector counts as having every version of this
      // one.
      merged.put(new ActorId(0, ActorRecords.of(all).digest().hash()), RangeSet.of(1, 1));
      for (long site :
          sql.query(
                  "SELECT DISTINCT site FROM __vg_log ORDER BY site > 0, site DESC LIMIT ?1",
                  MERGED_ACTORS_MAX)
              .map(row -> row.columnLong(0))) {
        ActorId actor = sites.actor(site);
        merged.put(actor, all.getOrDefault(actor, ActorVersions.EMPTY).completeVersions());
      }
    }
    for (ChunkBuffer.Parked parked : new ChunkBuffer(sql).parked()) {
      long version = parked.version().value();
      merged.computeIfPresent(
          sites.actor(parked.site()), (_, versions) -> versions.minus(version, version));
    }
    ContestedVersions.of(new EpochTable(sql, sites).load())
        .forEach((actor, contested) ->
            merged.computeIfPresent(actor, (_, versions) -> versions.minus(contested)));
    return new MergedVersions(merged);
  }

  static int sizeOf(SqlValue value) {
    return switch (value) {
      case SqlValue.Text(var utf8) -> utf8.length;
      case SqlValue.Blob(var bytes) -> bytes.length;
      case SqlValue.Null _, SqlValue.Int _, SqlValue.Real _ -> Long.BYTES;
    };
  }
}
