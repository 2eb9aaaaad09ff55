package dev.verdigris.crr.check;

import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TriggerSql;
import dev.verdigris.crr.types.Finding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks that replicated tables, clock tables and triggers still have the definitions that the
/// engine expects.
final class SchemaCheck {
  private final EngineSql sql;
  private final Findings findings;
  private final Map<Integer, ReplicatedTable> byId = new HashMap<>();
  private final List<ReplicatedTable> readable = new ArrayList<>();

  SchemaCheck(EngineSql sql, Findings findings) {
    this.sql = sql;
    this.findings = findings;
  }

  void check(Tables tables) {
    for (ReplicatedTable table : tables.all()) {
      byId.put(table.id(), table);
      if (check(table)) {
        readable.add(table);
      }
    }
  }

  /// Returns the tables whose rows and clocks can be read.
  List<ReplicatedTable> readable() {
    return readable;
  }

  boolean isReadable(ReplicatedTable table) {
    return readable.contains(table);
  }

  /// Returns the table with this ID, whether or not it is readable, or null if there is none.
  @Nullable ReplicatedTable find(int id) {
    return byId.get(id);
  }

  private boolean check(ReplicatedTable table) {
    if (!table.isPresent()) {
      return hasClocks(table, table.keys());
    }
    TableColumns tableColumns = TableColumns.of(sql, table.name());
    if (tableColumns.keys().isEmpty()) {
      report(table, "the table is missing or has no primary key");
      return false;
    }
    if (!hasClocks(table, tableColumns.keys())) {
      return false;
    }
    boolean hasAllColumns = true;
    for (String column : table.presentColumns()) {
      if (!tableColumns.columns().contains(column)) {
        report(table, "column " + Names.quoted(column) + " is replicated but missing");
        hasAllColumns = false;
      }
    }
    for (String column : tableColumns.columns()) {
      if (!table.presentColumns().contains(column)) {
        report(table, "column " + Names.quoted(column) + " exists but is not replicated");
      }
    }
    checkTriggers(table);
    return hasAllColumns;
  }

  private boolean hasClocks(ReplicatedTable table, List<String> expectedKeys) {
    if (sqlOf("table", table.clock()) == null) {
      report(table, "the clock table " + Names.quoted(table.clock()) + " is missing");
      return false;
    }
    List<String> keys = keysOf(table.clock());
    if (!keys.equals(expectedKeys) || keys.isEmpty()) {
      report(table, "the clock table has the key " + keys + ", but the table has " + expectedKeys);
      return false;
    }
    return true;
  }

  private void checkTriggers(ReplicatedTable table) {
    List<String> names = Names.triggersOf(table.name());
    if (DatabaseFormat.hasLegacyTriggers(sql.connection())) {
      return; // the node recreates them at startup
    }
    List<String> expected = new TriggerSql(table).createTriggers();
    for (int i = 0; i < names.size(); i++) {
      String trigger = sqlOf("trigger", names.get(i));
      if (trigger == null) {
        report(
            table,
            "trigger " + Names.quoted(names.get(i)) + " is missing, so writes are not replicated");
      } else if (!trigger.equals(expected.get(i))) {
        report(
            table,
            "trigger " + Names.quoted(names.get(i)) + " differs from the expected definition");
      }
    }
  }

  private List<String> keysOf(String clock) {
    return sql.query(
            "SELECT name FROM pragma_table_info(?1, 'main') WHERE pk > 0 ORDER BY pk", clock)
        .texts();
  }

  private @Nullable String sqlOf(String type, String name) {
    return sql.query("SELECT sql FROM sqlite_schema WHERE type = ?1 AND name = ?2", type, name)
        .text();
  }

  private void report(ReplicatedTable table, String message) {
    findings.addForTable(Finding.Part.SCHEMA, table.name(), message);
  }
}
