package dev.verdigris.store.database;

import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.database.RecoveryDifferences.Difference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes the rows of a [TableRecovery] as a client would, within one transaction.
final class RecoveryWriter {
  /// A row may need a unique value that another recovered row has yet to give up. Such rows are
  /// tried again, in alternating directions, up to this number of passes.
  private static final int PASSES_MAX = 8;

  private final RecoveredTable table;
  private final ReplicatedTable current;
  private final RecoveryDifferences differences;
  private final Runnable requireRunning;
  private long inserted;
  private long updated;

  RecoveryWriter(RecoveredTable table, RecoveryDifferences differences, Runnable requireRunning) {
    this.table = table;
    this.current = table.current();
    this.differences = differences;
    this.requireRunning = requireRunning;
  }

  long inserted() {
    return inserted;
  }

  long updated() {
    return updated;
  }

  /// @throws IllegalArgumentException if a row violates a constraint
  void write(LocalSession session) {
    session
        .disableForeignKeys(); // A row may reference a later one, so they are checked at the end.
    boolean isComplete = false;
    for (int pass = 1; !isComplete; pass++) {
      boolean isLastPass = pass == PASSES_MAX;
      isComplete =
          differences.writePending(pass % 2 == 0, row -> tryWrite(session, row, isLastPass));
    }
    foreignKeys(session).forEach(foreignKey -> requireParents(session, foreignKey));
  }

  private boolean tryWrite(LocalSession session, Difference row, boolean isLastPass) {
    requireRunning.run();
    SortedMap<Integer, SqlValue> values = table.backupValues(row.key());
    try {
      if (!exists(session, row.key())) {
        insert(session, row.key(), values);
      } else if (!row.columns().isEmpty()) {
        values.keySet().removeIf(column -> !row.columns().get(column));
        update(session, row.key(), values);
      }
      return true;
    } catch (SqliteException e) {
      if (e.isFatal() || e.isInterrupted()) {
        throw e;
      } else if (e.isUniqueViolation() && !isLastPass) {
        return false;
      }
      throw rejection(
          row.key(),
          e.message() + "; change the rows that conflict with it, or exclude it with a condition");
    }
  }

  private boolean exists(LocalSession session, PackedKey key) {
    try (Statement row = session.prepare(new TableSql(current).selectPresence())) {
      return KeyBinder.bind(row, key).step();
    }
  }

  /// `OR ABORT` keeps the table's own conflict clauses from skipping this row or deleting another.
  private void insert(LocalSession session, PackedKey key, SortedMap<Integer, SqlValue> values) {
    var row = new LinkedHashMap<String, SqlValue>();
    List<SqlValue> keyValues = Keys.values(key);
    for (int i = 0; i < keyValues.size(); i++) {
      row.put(current.keys().get(i), keyValues.get(i));
    }
    // The original text of a normalized key is a column with the key's name.
    values.forEach((column, value) -> row.put(current.columns().get(column), value));
    String statement =
        "INSERT OR ABORT INTO %s(%s) VALUES (%s)"
            .formatted(
                Names.quoted(current.name()),
                Names.quotedList(row.keySet()),
                String.join(", ", Collections.nCopies(row.size(), "?")));
    inserted += run(session, statement, List.copyOf(row.values()));
  }

  private void update(LocalSession session, PackedKey key, SortedMap<Integer, SqlValue> values) {
    String statement =
        "UPDATE OR ABORT %s SET %s WHERE %s"
            .formatted(
                Names.quoted(current.name()),
                values.keySet().stream()
                    .map(column -> Names.quoted(current.columns().get(column)) + " = ?")
                    .collect(Collectors.joining(", ")),
                current.keys().stream()
                    .map(name -> Names.quoted(name) + " = ?")
                    .collect(Collectors.joining(" AND ")));
    updated +=
        run(
            session,
            statement,
            Stream.concat(values.values().stream(), Keys.values(key).stream()).toList());
  }

  private static long run(LocalSession session, String sql, List<SqlValue> parameters) {
    try (Statement statement = session.prepare(sql)) {
      SqlValues.bind(statement, 1, parameters);
      statement.run();
    }
    return session.changes();
  }

  /// @param violation an SQL condition on a row of the table
  private record ForeignKey(String parent, String violation) {}

  private List<ForeignKey> foreignKeys(LocalSession session) {
    var foreignKeys = new ArrayList<ForeignKey>();
    var present = new ArrayList<String>();
    var matches = new ArrayList<String>();
    try (Statement rows =
        session.prepare(
            "SELECT \"table\", seq, \"from\", \"to\" FROM pragma_foreign_key_list(?1) ORDER BY id,"
                + " seq DESC")) {
      rows.bindText(1, current.name());
      while (rows.step()) {
        ReplicatedTable parent =
            BlameReader.requireTable(table.currentTables(), rows.requireText(0));
        int position = (int) rows.columnLong(1);
        String from = Names.quoted(current.name()) + "." + Names.quoted(rows.requireText(2));
        String to =
            Objects.requireNonNullElseGet(rows.columnText(3), () -> parent.keys().get(position));
        present.add(from + " IS NOT NULL");
        matches.add("\"referenced row\"." + Names.quoted(to) + " = " + from);
        if (position == 0) {
          foreignKeys.add(
              new ForeignKey(
                  parent.name(),
                  "%s AND NOT EXISTS (SELECT 1 FROM %s AS \"referenced row\" WHERE %s)"
                      .formatted(
                          String.join(" AND ", present),
                          Names.quoted(parent.name()),
                          String.join(" AND ", matches))));
          present.clear();
          matches.clear();
        }
      }
    }
    return foreignKeys;
  }

  private void requireParents(LocalSession session, ForeignKey foreignKey) {
    try (Statement row =
        session.prepare(new TableSql(current).selectOfRow(foreignKey.violation()))) {
      differences.forEach(difference -> {
        requireRunning.run();
        if (KeyBinder.bind(row, difference.key()).step() && row.columnLong(0) != 0) {
          throw rejection(
              difference.key(),
              "it references a missing row of table '"
                  + foreignKey.parent()
                  + "'; recover that row first");
        }
        row.reset();
      });
    }
  }

  private IllegalArgumentException rejection(PackedKey key, String problem) {
    return new IllegalArgumentException(
        "cannot recover the row with key "
            + Keys.values(key)
            + " of table '"
            + current.name()
            + "': "
            + problem);
  }
}
