package dev.verdigris.sim;

import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.List;

/// The tables of simulated clients, and the form of their statements.
final class Workload {
  /// A statement and its parameter values.
  record Sql(String text, List<SqlValue> values) {
    static Sql of(String text, Object... values) {
      var bound = new ArrayList<SqlValue>(values.length);
      for (Object value : values) {
        bound.add(
            value instanceof Number number
                ? SqlValue.of(number.longValue())
                : SqlValue.of(value.toString()));
      }
      return new Sql(text, List.copyOf(bound));
    }
  }

  /// The initial schema. Each `piece` row is written exactly once, which exposes partially applied
  /// transactions.
  static final List<String> SCHEMA =
      List.of(
          """
          CREATE TABLE service (
            id INTEGER NOT NULL PRIMARY KEY,
            name TEXT NOT NULL DEFAULT '',
            port INTEGER,
            note TEXT
          )\
          """,
          """
          CREATE TABLE tag (
            host TEXT NOT NULL,
            tag TEXT NOT NULL,
            PRIMARY KEY (host, tag)
          )\
          """,
          """
          CREATE TABLE piece (
            lot INTEGER NOT NULL,
            number INTEGER NOT NULL,
            body TEXT,
            PRIMARY KEY (lot, number)
          )\
          """);

  private Workload() {}
}
