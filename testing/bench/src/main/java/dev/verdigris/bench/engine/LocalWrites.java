package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;
import dev.verdigris.sqlite.Statement;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

/// A benchmark of local transactions that runs the same statements on both databases.
///
/// @param label the name for the Corrosion table; for other tables, the table's label is appended
/// @param ratioMax the goal, which applies only to the Corrosion table
/// @param isLoaded whether the table starts populated rather than empty
/// @param rows the number of rows that `work` writes
record LocalWrites(
    String label,
    String description,
    Table table,
    double ratioMax,
    boolean isLoaded,
    ToLongFunction<Scale> rows,
    BiConsumer<Database, Scale> work)
    implements Benchmark {
  private static final int UPDATED_ROWS = 100_000;
  private static final int DELETED_ROWS = 50_000;
  private static final int ROWS_IN_SMALL_TRANSACTIONS = 100_000;
  private static final long SEED = 1337;

  static LocalWrites insert(Table table) {
    return new LocalWrites(
        "insert",
        "insert 1 M rows, one transaction, a prepared statement per row",
        table,
        2.5,
        false,
        scale -> scale.of(Rows.LOADED),
        (database, scale) ->
            database.transact(session -> Rows.insert(session, 1, scale.of(Rows.LOADED))));
  }

  /// Inserts with one statement, which is the fastest method in plain SQLite.
  static LocalWrites insertSelect(Table table) {
    return new LocalWrites(
        "insert-select",
        "insert 1 M rows, one INSERT ... SELECT",
        table,
        2.5,
        false,
        scale -> scale.of(Rows.LOADED),
        (database, scale) -> Rows.load(database, Table.NAME, scale.of(Rows.LOADED)));
  }

  static LocalWrites update(RowSelection where, Table table) {
    return oneStatement(
        "update",
        "update 3 columns of 100 k",
        "UPDATE "
            + Table.NAME
            + " SET value = 'updated_' || id, counter = counter + 1, random = random + 1",
        UPDATED_ROWS,
        where,
        table);
  }

  static LocalWrites delete(RowSelection where, Table table) {
    return oneStatement(
        "delete", "delete 50 k", "DELETE FROM " + Table.NAME, DELETED_ROWS, where, table);
  }

  private static LocalWrites oneStatement(
      String label, String action, String sql, int rows, RowSelection where, Table table) {
    return new LocalWrites(
        label + where.suffix,
        action + " of 1 M rows, one statement, " + where.description,
        table,
        where.ratioMax,
        true,
        scale -> scale.of(rows),
        (database, scale) ->
            database.execute(
                sql + " WHERE " + where.condition(scale.of(Rows.LOADED), scale.of(rows))));
  }

  static LocalWrites smallInserts(int rowsEach, Table table) {
    return smallTransactions(
        "insert",
        "insert 100 k rows after 1 M",
        rowsEach,
        table,
        (database, scale) -> {
          for (int i = 0; i < transactions(scale, rowsEach); i++) {
            int first = scale.of(Rows.LOADED) + 1 + i * rowsEach;
            database.transact(session -> Rows.insert(session, first, first + rowsEach - 1));
          }
        });
  }

  static LocalWrites smallUpdates(int rowsEach, Table table) {
    return smallTransactions(
        "update",
        "update 3 columns of 100 k rows anywhere in 1 M",
        rowsEach,
        table,
        (database, scale) -> {
          var random = new SplittableRandom(SEED);
          int loaded = scale.of(Rows.LOADED);
          for (int i = 0; i < transactions(scale, rowsEach); i++) {
            database.transact(session -> updateRandomRows(session, rowsEach, random, loaded));
          }
        });
  }

  private static LocalWrites smallTransactions(
      String label, String action, int rowsEach, Table table, BiConsumer<Database, Scale> work) {
    return new LocalWrites(
        label + "-by-" + rowsEach,
        action + ", " + rowsEach + " per transaction",
        table,
        rowsEach == 1 ? 2.2 : 2.5,
        true,
        scale -> (long) transactions(scale, rowsEach) * rowsEach,
        work);
  }

  private static int transactions(Scale scale, int rowsEach) {
    return scale.of(ROWS_IN_SMALL_TRANSACTIONS / rowsEach);
  }

  private static void updateRandomRows(
      Database.Session session, int rows, SplittableRandom random, int loaded) {
    try (Statement statement =
        session.prepare(
            "UPDATE "
                + Table.NAME
                + " SET value = ?2, counter = counter + 1, random = ?3 WHERE id = ?1")) {
      for (int row = 0; row < rows; row++) {
        statement
            .bindLong(1, 1 + random.nextInt(loaded))
            .bindText(2, "updated_" + random.nextInt(1_000))
            .bindLong(3, random.nextInt(100_000))
            .run();
      }
    }
  }

  @Override
  public String name() {
    return table == Table.CORROSION ? label : label + "-" + table.label();
  }

  @Override
  public Goal goal() {
    return table == Table.CORROSION ? Goal.ratio(ratioMax) : Goal.NONE;
  }

  @Override
  public long operations(Scale scale) {
    return rows.applyAsLong(scale);
  }

  @Override
  public Trial plain(DatabaseFactory databases) {
    return trial(
        isLoaded ? databases.plainLoaded(table) : databases.plain(table), databases.scale());
  }

  @Override
  public Trial replicated(DatabaseFactory databases) {
    return trial(
        isLoaded ? databases.replicaLoaded(table) : databases.replica(table), databases.scale());
  }

  private Trial trial(Database database, Scale scale) {
    return Trial.timed(database, () -> work.accept(database, scale));
  }
}
