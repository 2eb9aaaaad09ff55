package dev.verdigris.store.database;

import dev.verdigris.crr.conflicts.WriteTimes;
import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ProtectedTable;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.RowBlame;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds out from a row's clock which node wrote each of its cells.
final class BlameReader {
  private static final Pattern BLOB = Pattern.compile("[xX]'((?:\\p{XDigit}{2})*+)'");
  private static final Pattern QUOTED = Pattern.compile("'((?:[^']|'')*+)'");

  private final EngineSql sql;
  private final Sites sites;
  private final Tables tables;

  BlameReader(EngineSql sql, Tables tables) {
    this.tables = tables;
    this.sql = sql;
    this.sites = new Sites(sql);
  }

  /// See [Store#blame].
  static @Nullable RowBlame read(EngineSql sql, String tableName, List<String> key) {
    sql.control("BEGIN");
    try {
      var tables = new Tables(sql);
      tables.refresh();
      ReplicatedTable table = requireTable(tables, tableName);
      return new BlameReader(sql, tables).read(table, parseKey(sql, table, key));
    } finally {
      sql.control("COMMIT");
    }
  }

  /// See [Store#hasHiddenKey].
  static boolean hasHiddenKey(EngineSql sql, String tableName) {
    sql.control("BEGIN");
    try {
      var tables = new Tables(sql);
      tables.refresh();
      return requireTable(tables, tableName).keys().equals(List.of(HiddenKey.COLUMN));
    } finally {
      sql.control("COMMIT");
    }
  }

  /// Finds a client's table, ignoring case as SQL does.
  static @Nullable ReplicatedTable findTable(Tables tables, String name) {
    return tables.present().stream()
        .filter(table ->
            !Names.isInternal(name)
                && Names.lowerAscii(table.name()).equals(Names.lowerAscii(name)))
        .findFirst()
        .orElse(null);
  }

  static ReplicatedTable requireTable(Tables tables, String name) {
    ReplicatedTable table = findTable(tables, name);
    if (table == null) {
      throw new IllegalArgumentException(
          "this node has no replicated table '"
              + name
              + "'; `verdigris db schema` lists its tables");
    }
    return table;
  }

  private static PackedKey parseKey(EngineSql sql, ReplicatedTable table, List<String> key) {
    if (key.size() != table.keys().size()) {
      throw new IllegalArgumentException(
          "the primary key of table '%s' is (%s); specify one value for each of its columns instead of %d"
              .formatted(table.name(), String.join(", ", table.keys()), key.size()));
    }
    return table.normalizeKey(
        IntStream.range(0, key.size())
            .mapToObj(i -> parseValue(sql, table.keyAffinities().get(i), key.get(i)))
            .toList());
  }

  private static SqlValue parseValue(EngineSql sql, Affinity affinity, String text) {
    Matcher blob = BLOB.matcher(text);
    if (blob.matches()) {
      return new SqlValue.Blob(HexFormat.of().parseHex(blob.group(1)));
    }
    Matcher quoted = QUOTED.matcher(text);
    if (quoted.matches()) {
      return affinity.stored(sql, SqlValue.of(quoted.group(1).replace("''", "'")));
    }
    return (affinity == Affinity.NONE ? Affinity.NUMERIC : affinity).stored(sql, SqlValue.of(text));
  }

  /// Returns the write of a protected record's value, or null if there is no such record.
  RowBlame.@Nullable Write writeOfProtectedRecord(String space, String name) {
    List<SqlValue> key = List.of(SqlValue.of(space), SqlValue.of(name));
    ReplicatedTable table = tables.find(ProtectedTable.NAME, key.size());
    RowBlame row = table == null ? null : read(table, table.normalizeKey(key));
    return row == null || row.cells().isEmpty() ? null : row.cells().getFirst().write();
  }

  private @Nullable RowBlame read(ReplicatedTable table, PackedKey key) {
    Statement row = KeyBinder.bind(sql.get(new TableSql(table).selectRowAndClock()), key);
    try {
      if (!row.step()) {
        return null;
      }
      var clock = new ClockRow();
      clock.read(table, row, 0);
      var cells = new ArrayList<RowBlame.Cell>();
      PackedCells clocks = clock.cells();
      for (int column = 0; clock.isAlive() && column < table.columns().size(); column++) {
        if (table.hasColumn(column)) {
          boolean isWritten = clocks.isPresent(column);
          cells.add(
              new RowBlame.Cell(
                  table.columns().get(column),
                  SqlValues.read(row, ClockRow.COLUMNS + column),
                  isWritten ? clocks.columnVersion(column) : 0,
                  isWritten ? write(clocks.site(column), clocks.version(column)) : null));
        }
      }
      if (clock.isAlive() && cells.isEmpty()) { // all columns belong to the key
        RowBlame.Write insert = write(clock.site(), clock.version());
        List<SqlValue> values = Keys.values(key);
        for (int i = 0; i < values.size(); i++) {
          cells.add(new RowBlame.Cell(table.keys().get(i), values.get(i), 1, insert));
        }
      }
      RowBlame.Write deletion = clock.isAlive() ? null : write(clock.site(), clock.version());
      List<String> notes = new ConflictNotes(sql, tables, table).of(key, cells);
      return new RowBlame(
          table.name(), Keys.values(key), clock.causalLength(), deletion, cells, notes);
    } finally {
      row.reset();
    }
  }

  private RowBlame.Write write(long site, long version) {
    ActorId actor = sites.actor(site);
    Timestamp time = WriteTimes.ofVersion(sql, site, version);
    boolean isKnown = !time.equals(Timestamp.ZERO) && !SnapshotFile.isNewClusterTime(time);
    return new RowBlame.Write(
        actor, site == Sites.OWN, address(actor), version, isKnown ? time : null);
  }

  private @Nullable String address(ActorId actor) {
    return sql.query(
            "SELECT vg_address(ip, port) FROM __vg_member WHERE actor = ?1", actor.toBytes())
        .text();
  }
}
