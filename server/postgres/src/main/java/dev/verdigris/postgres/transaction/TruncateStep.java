package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.sql.Name;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalSession;
import java.util.List;

/// Deletes all rows of tables that no other table references, without running foreign key actions.
public record TruncateStep(List<String> tables) implements InteractiveTransaction.Step<Integer> {
  @Override
  public Integer run(LocalSession session) {
    try {
      session.withoutForeignKeys(() ->
          tables.forEach(table -> session.execute("DELETE FROM " + Name.inQuotes(table).sql())));
    } catch (SqliteException failure) {
      throw SqlStates.of(failure, session.denialReason());
    }
    return tables.size();
  }

  @Override
  public long digest(Integer result) {
    return 0; // the client is not told how many rows were deleted
  }

  @Override
  public long bytes() {
    return tables.stream().mapToLong(String::length).sum();
  }
}
