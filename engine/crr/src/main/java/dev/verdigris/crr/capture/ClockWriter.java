package dev.verdigris.crr.capture;

import dev.verdigris.crr.capture.PendingClocks.Run;
import dev.verdigris.crr.tables.ClockBatchSize;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.crr.tables.TriggerSql;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.Map;

/// Writes the deferred clocks of local writes with the statements that the triggers would have run.
/// Runs of similar rows use one statement.
final class ClockWriter {
  /// The shortest key range that is worth the fixed cost of a range statement.
  private static final int RANGE_ROWS_MIN = 16;

  private final EngineSql sql;
  private final Tables tables;
  private final TouchedRows touched;
  private final Map<Integer, TableStatements> statementsByTable = new HashMap<>();

  ClockWriter(EngineSql sql, Tables tables, TouchedRows touched) {
    this.sql = sql;
    this.tables = tables;
    this.touched = touched;
  }

  private record TableStatements(
      ReplicatedTable table,
      String inserted,
      String fewInserted,
      String manyInserted,
      String updated,
      String rangeUpdated,
      String deleted,
      String rangeDeleted,
      String oldKey,
      String newKey,
      String deleteShadowValues,
      String moveShadowValues,
      String deleteOverwrittenShadowValues) {
    TableStatements(ReplicatedTable table, TriggerSql triggerSql) {
      this(
          table,
          triggerSql.clockOfInserted(),
          triggerSql.clocksOfInserted(ClockBatchSize.FEW),
          triggerSql.clocksOfInserted(ClockBatchSize.MANY),
          triggerSql.clockOfUpdated(),
          triggerSql.clocksOfUpdated(),
          triggerSql.clockOfDeleted(),
          triggerSql.clocksOfDeleted(),
          triggerSql.clockOfOldKey(),
          triggerSql.clockOfNewKey(),
          new TableSql(table).deleteShadowValues(),
          triggerSql.moveShadowValues(),
          triggerSql.deleteOverwrittenShadowValues());
    }

    int keys() {
      return table.keys().size();
    }
  }

  /// Writes all pending clocks.
  ///
  /// @param changed the column set read by the SQL functions that the statements call
  void write(PendingClocks pending, long version, ChangedColumns changed) {
    for (Run run : pending.runs()) {
      TableStatements statements = statements(run.table);
      changed.set(run.changed);
      switch (run.operation) {
        case INSERT -> insert(statements, run, version);
        case UPDATE -> {
          runInRanges(run, sql.get(statements.updated), sql.get(statements.rangeUpdated));
          dropOriginals(statements, run, changed);
        }
        case DELETE -> {
          runInRanges(
              run,
              sql.get(statements.deleted).bindLong(statements.keys() + 1, version),
              sql.get(statements.rangeDeleted).bindLong(3, version));
          if (statements.table.usesShadowStorage()) {
            runEach(sql.get(statements.deleteShadowValues), run.first, run.end());
          }
        }
        case REKEY -> {
          rekey(statements, run, version);
          dropOriginals(statements, run, changed);
        }
      }
    }
  }

  private TableStatements statements(int id) {
    ReplicatedTable table = tables.byId(id);
    TableStatements cached = statementsByTable.get(id);
    if (cached == null || cached.table != table) {
      if (cached != null) {
        statementsByTable.clear(); // the schema has changed, and may have lost tables
      }
      cached = new TableStatements(table, new TriggerSql(table, sql.recordsDiscards()));
      statementsByTable.put(id, cached);
    }
    return cached;
  }

  private void insert(TableStatements statements, Run run, long version) {
    int row = run.first;
    while (run.end() - row >= ClockBatchSize.FEW) {
      int rows = ClockBatchSize.of(run.end() - row);
      Statement insert =
          sql.get(rows == ClockBatchSize.MANY ? statements.manyInserted : statements.fewInserted);
      for (int i = 0; i < rows; i++) {
        KeyBinder.of(insert, 2 + i * statements.keys()).bind(touched, row++);
      }
      insert.bindLong(1, version).run();
    }
    if (row < run.end()) {
      runEach(
          sql.get(statements.inserted).bindLong(statements.keys() + 1, version), row, run.end());
    }
  }

  private void runEach(Statement statement, int from, int to) {
    KeyBinder key = KeyBinder.of(statement, 1);
    for (int row = from; row < to; row++) {
      key.bind(touched, row).run();
    }
  }

  /// Runs `inRange` for consecutive integer keys, and `each` for all other keys.
  private void runInRanges(Run run, Statement each, Statement inRange) {
    int row = run.first;
    while (row < run.end()) {
      long first = touched.integerKey(row);
      int end = row + 1;
      while (first >= 0 && end < run.end() && touched.integerKey(end) == first + end - row) {
        end++;
      }
      if (end - row < RANGE_ROWS_MIN) {
        runEach(each, row, end);
      } else {
        inRange.bindLong(1, first).bindLong(2, first + end - 1 - row).run();
      }
      row = end;
    }
  }

  private void rekey(TableStatements statements, Run run, long version) {
    int next = statements.keys() + 1;
    KeyBinder.of(sql.get(statements.oldKey), 1)
        .bind(touched, run.old)
        .bindLong(next, version)
        .run();
    KeyBinder.of(sql.get(statements.newKey), 1)
        .bind(touched, run.first)
        .bindLong(next, version)
        .run();
    if (statements.table.usesShadowStorage()) {
      KeyBinder.of(sql.get(statements.deleteShadowValues), 1).bind(touched, run.first).run();
      Statement move = sql.get(statements.moveShadowValues);
      KeyBinder.of(move, 1).bind(touched, run.old);
      KeyBinder.of(move, next).bind(touched, run.first).run();
    }
  }

  /// Removes the shadow values of the updated columns, since the table now has their current
  /// values.
  private void dropOriginals(TableStatements statements, Run run, ChangedColumns changed) {
    if (statements.table.hasAltered()
        && statements.table.altered().stream().anyMatch(changed::contains)) {
      runEach(sql.get(statements.deleteOverwrittenShadowValues), run.first, run.end());
    }
  }
}
