package dev.verdigris.store.database;

import java.util.List;

/// The orders in which tools send the steps of a rebuild of table `t`.
enum RebuildOrder {
  RENAME_LAST(
      "CREATE TABLE new_t(%s); INSERT INTO new_t SELECT * FROM t; DROP TABLE t;"
          + " ALTER TABLE new_t RENAME TO t"),
  RENAME_FIRST(
      "ALTER TABLE t RENAME TO old; CREATE TABLE t(%s); INSERT INTO t SELECT * FROM old;"
          + " DROP TABLE old"),
  COPY_BACK(
      "CREATE TABLE saved(%1$s); INSERT INTO saved SELECT * FROM t; DROP TABLE t;"
          + " CREATE TABLE t(%1$s); INSERT INTO t SELECT * FROM saved; DROP TABLE saved");

  private final String script;

  RebuildOrder(String script) {
    this.script = script;
  }

  List<String> rebuild(String columns) {
    return List.of(script.formatted(columns).split("; "));
  }
}
