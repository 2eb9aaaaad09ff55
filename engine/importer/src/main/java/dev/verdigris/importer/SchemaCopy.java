package dev.verdigris.importer;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.schema.TableRules;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Recreates the source's tables, indexes, views and triggers, except the internal ones of
/// Corrosion and cr-sqlite.
final class SchemaCopy {
  private final Source source;
  private final Connection target;
  private final List<String> notes;

  SchemaCopy(Source source, Connection target, List<String> notes) {
    this.source = source;
    this.target = target;
    this.notes = notes;
  }

  /// Returns the replicated tables that can be read.
  List<SourceTable> replicated() {
    var tables = new ArrayList<SourceTable>();
    for (String name : source.replicated()) {
      if (!source.hasTable(name)) {
        notes.add("the table " + Source.quoted(name) + " was dropped; its clocks were skipped");
        continue;
      }
      SourceTable table = SourceTable.of(source, name);
      if (!source.isLegacy() && !source.hasTable(table.keyTable())) {
        throw new ImportException(
            "the table "
                + Source.quoted(name)
                + " has clocks but no key table ("
                + table.keyTable()
                + "); the database is corrupt or from an unknown version of cr-sqlite");
      }
      tables.add(table);
    }
    return tables;
  }

  void createReplicated(SourceTable table) {
    TableRules.create(target, sqlOf(table.name()));
    TableRules.check(target, table.name());
  }

  /// Returns those of the created tables whose keys have a collation.
  Set<String> collated(List<SourceTable> tables) {
    return tables.stream()
        .filter(table -> !table.rowOrder(TableRules.keyCollations(target, table.name())).isEmpty())
        .map(SourceTable::name)
        .collect(Collectors.toSet());
  }

  private boolean isCreated(String table) {
    String query = "SELECT 1 FROM main.sqlite_schema WHERE type = 'table' AND name = ?1";
    return target.query(query, table).exist();
  }

  private String sqlOf(String table) {
    String query = "SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ?1";
    return source.connection().query(query, table).one(row -> row.requireText(0));
  }

  /// Copies the user's tables that are not replicated.
  ///
  /// @return the number of tables copied
  long copyLocalTables() {
    long copied = 0;
    try (Statement rows =
        source
            .connection()
            .prepare(
                "SELECT s.name, s.sql, l.type FROM "
                    + "sqlite_schema s JOIN pragma_table_list l ON l.name = s.name AND l.schema = "
                    + "'main' WHERE s.type = 'table' AND s.sql IS NOT NULL ORDER BY s.name")) {
      while (rows.step()) {
        String name = rows.requireText(0);
        if (isCreated(name) || isInternal(name)) {
          continue;
        }
        if (!"table".equals(rows.columnText(2)) || Names.isInternal(name)) {
          notes.add("the " + rows.columnText(2) + " table " + Source.quoted(name) + " was skipped");
          continue;
        }
        target.exec(rows.requireText(1));
        copyRows(SourceTable.of(source, name));
        copySequence(name);
        copied++;
      }
    }
    return copied;
  }

  private static boolean isInternal(String name) {
    return name.startsWith("sqlite_")
        || name.startsWith("__corro_")
        || name.startsWith("crsql_")
        || name.contains("__crsql_");
  }

  private void copyRows(SourceTable table) {
    String columns = table.all().stream().map(Source::quoted).collect(Collectors.joining(", "));
    int count = table.all().size();
    try (Statement rows =
            source
                .connection()
                .prepare("SELECT " + columns + " FROM " + Source.quoted(table.name()));
        Statement insert =
            target.prepare(
                "INSERT INTO "
                    + Source.quoted(table.name())
                    + "("
                    + columns
                    + ") VALUES ("
                    + String.join(", ", Collections.nCopies(count, "?"))
                    + ")")) {
      while (rows.step()) {
        SqlValues.bind(insert, 1, SqlValues.read(rows, 0, count)).run();
      }
    }
  }

  /// Copies the largest key that an `AUTOINCREMENT` table has ever had, so that it reuses none.
  private void copySequence(String table) {
    if (source.hasTable("sqlite_sequence")) {
      source
          .connection()
          .query("SELECT seq FROM sqlite_sequence WHERE name = ?1", table)
          .forEach(row -> setSequence(table, row.columnLong(0)));
    }
  }

  private void setSequence(String table, long largestKey) {
    try (Statement delete = target.prepare("DELETE FROM sqlite_sequence WHERE name = ?1");
        Statement insert = target.prepare("INSERT INTO sqlite_sequence VALUES (?1, ?2)")) {
      delete.bindText(1, table).run();
      insert.bindText(1, table).bindLong(2, largestKey).run();
    }
  }

  /// Creates the indexes, views and triggers. Call it after the rows are loaded.
  void createDependentObjects() {
    String query =
        "SELECT name, tbl_name, sql FROM sqlite_schema WHERE type = ?1 AND sql IS NOT NULL ORDER BY"
            + " rowid";
    for (String type : List.of("index", "view", "trigger")) {
      source
          .connection()
          .query(query, type)
          .forEach(row -> create(type, row.requireText(0), row.requireText(1), row.requireText(2)));
    }
  }

  private void create(String type, String name, String table, String sql) {
    if (isInternal(name) || isInternal(table)) {
      return;
    }
    try {
      target.exec(sql);
    } catch (SqliteException e) {
      if (e.isDiskError() || !target.inTransaction()) {
        throw e;
      }
      notes.add(
          "the " + type + " " + Source.quoted(name) + " could not be created: " + e.message());
    }
  }
}
