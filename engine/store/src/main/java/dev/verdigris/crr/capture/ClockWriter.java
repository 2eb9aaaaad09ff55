package dev.verdigris.crr.capture;

import dev.verdigris.crr.capture.PendingClocks.Stretch;
import dev.verdigris.crr.tables.ClockBatchSize;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.Map;

/// Writes the clocks of local writes after those, by the statements that triggers would have run;
/// where many rows stand together, by one statement for all.
final class ClockWriter {
  /// From so many rows on, one statement for all is worth its beginning.
  private static final int TOGETHER_MIN = 16;

  private final EngineSql sql;
  private final Tables tables;
  private final TouchedRows touched;
  private final Map<Integer, Texts> textsByTable = new HashMap<>();

  ClockWriter(EngineSql sql, Tables tables, TouchedRows touched) {
    this.sql = sql;
    this.tables = tables;
    this.touched = touched;
  }

  private record Texts(
      ReplicatedTable table,
      String inserted,
      String fewInserted,
      String manyInserted,
      String updated,
      String allUpdated,
      String deleted,
      String allDeleted,
      String oldKey,
      String newKey,
      String outOfAttic,
      String moveInAttic,
      String writtenOutOfAttic) {
    Texts(ReplicatedTable table, TableSql text) {
      this(
          table,
          text.clockOfInserted(),
          text.clocksOfInserted(ClockBatchSize.FEW),
          text.clocksOfInserted(ClockBatchSize.MANY),
          text.clockOfUpdated(),
          text.clocksOfUpdated(),
          text.clockOfDeleted(),
          text.clocksOfDeleted(),
          text.clockOfOldKey(),
          text.clockOfNewKey(),
          text.deleteFromAttic(),
          text.moveInAttic(),
          text.writtenOutOfAttic());
    }

    int keys() {
      return table.keys().size();
    }
  }

  /// @param changed what the functions look at that the statements call
  void write(PendingClocks pending, long version, ChangedColumns changed) {
    for (Stretch stretch : pending.stretches()) {
      Texts texts = texts(stretch.table);
      changed.set(stretch.changed);
      switch (stretch.deed) {
        case INSERT -> insert(texts, stretch, version);
        case UPDATE -> {
          runInRanges(stretch, sql.get(texts.updated), sql.get(texts.allUpdated));
          dropOriginals(texts, stretch, changed);
        }
        case DELETE -> {
          runInRanges(
              stretch,
              sql.get(texts.deleted).bindLong(texts.keys() + 1, version),
              sql.get(texts.allDeleted).bindLong(3, version));
          if (texts.table.usesAttic()) {
            runEach(sql.get(texts.outOfAttic), stretch.first, stretch.end());
          }
        }
        case REKEY -> {
          rekey(texts, stretch, version);
          dropOriginals(texts, stretch, changed);
        }
      }
    }
  }

  private Texts texts(int id) {
    ReplicatedTable table = tables.byId(id);
    Texts known = textsByTable.get(id);
    if (known == null || known.table != table) {
      known = new Texts(table, new TableSql(table));
      textsByTable.put(id, known);
    }
    return known;
  }

  private void insert(Texts texts, Stretch stretch, long version) {
    int row = stretch.first;
    while (stretch.end() - row >= ClockBatchSize.FEW) {
      int rows = ClockBatchSize.of(stretch.end() - row);
      Statement insert =
          sql.get(rows == ClockBatchSize.MANY ? texts.manyInserted : texts.fewInserted);
      for (int i = 0; i < rows; i++) {
        KeyBinder.of(insert, 2 + i * texts.keys()).bind(touched, row++);
      }
      insert.bindLong(1, version).run();
    }
    if (row < stretch.end()) {
      runEach(sql.get(texts.inserted).bindLong(texts.keys() + 1, version), row, stretch.end());
    }
  }

  private void runEach(Statement statement, int from, int to) {
    KeyBinder key = KeyBinder.of(statement, 1);
    for (int row = from; row < to; row++) {
      key.bind(touched, row).run();
    }
  }

  /// Runs `inRange` for keys that are whole numbers without holes, `each` for others.
  private void runInRanges(Stretch stretch, Statement each, Statement inRange) {
    int row = stretch.first;
    while (row < stretch.end()) {
      long first = touched.number(row);
      int end = row + 1;
      while (first >= 0 && end < stretch.end() && touched.number(end) == first + end - row) {
        end++;
      }
      if (end - row < TOGETHER_MIN) {
        runEach(each, row, end);
      } else {
        inRange.bindLong(1, first).bindLong(2, first + end - 1 - row).run();
      }
      row = end;
    }
  }

  private void rekey(Texts texts, Stretch stretch, long version) {
    int next = texts.keys() + 1;
    KeyBinder.of(sql.get(texts.oldKey), 1).bind(touched, stretch.old).bindLong(next, version).run();
    KeyBinder.of(sql.get(texts.newKey), 1)
        .bind(touched, stretch.first)
        .bindLong(next, version)
        .run();
    if (texts.table.usesAttic()) {
      KeyBinder.of(sql.get(texts.outOfAttic), 1).bind(touched, stretch.first).run();
      Statement move = sql.get(texts.moveInAttic);
      KeyBinder.of(move, 1).bind(touched, stretch.old);
      KeyBinder.of(move, next).bind(touched, stretch.first).run();
    }
  }

  /// What was written anew is what the table shows.
  private void dropOriginals(Texts texts, Stretch stretch, ChangedColumns changed) {
    if (texts.table.hasAltered() && texts.table.altered().stream().anyMatch(changed::contains)) {
      runEach(sql.get(texts.writtenOutOfAttic), stretch.first, stretch.end());
    }
  }
}
