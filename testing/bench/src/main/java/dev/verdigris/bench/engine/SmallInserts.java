package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;

/// Appends rows to a table of a million rows in small sequential transactions.
final class SmallInserts extends LocalWriteBenchmark {
  private static final int ROWS = 100_000;

  private final int rowsEach;

  SmallInserts(int rowsEach, Table table, Goal goal) {
    super("insert-by-" + rowsEach, table, goal);
    this.rowsEach = rowsEach;
  }

  @Override
  public String description() {
    return "insert 100 k rows after 1 M, " + rowsEach + " per transaction";
  }

  @Override
  public String unit() {
    return "rows";
  }

  @Override
  public long operations(Scale scale) {
    return (long) transactions(scale) * rowsEach;
  }

  @Override
  boolean isLoaded() {
    return true;
  }

  @Override
  void run(Database database, Scale scale) {
    int next = scale.of(Rows.LOADED) + 1;
    for (int i = 0; i < transactions(scale); i++) {
      int first = next;
      database.transact(session -> Rows.insert(session, first, first + rowsEach - 1));
      next += rowsEach;
    }
  }

  private int transactions(Scale scale) {
    return scale.of(ROWS / rowsEach);
  }
}
