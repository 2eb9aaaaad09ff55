package dev.verdigris.cli.sql;

import dev.verdigris.client.Statement;
import dev.verdigris.client.TransactionResult;
import dev.verdigris.sql.lexer.StatementText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Counts the rows that the statements of a transaction have changed.
public final class RowCounts {
  private static final Set<String> WRITING_VERBS = Set.of("INSERT", "UPDATE", "DELETE", "REPLACE");

  private RowCounts() {}

  /// Corrects the counts of the HTTP API. Like SQLite and Corrosion, it repeats the previous count after a
  /// statement that changes no rows, such as `CREATE TABLE`.
  public static List<Long> of(List<Statement> statements, TransactionResult result) {
    var counts = new ArrayList<Long>();
    for (Statement each : statements) {
      boolean writes =
          StatementText.split(each.sql()).stream()
              .anyMatch(text -> WRITING_VERBS.contains(text.verb()));
      counts.add(writes ? result.rowsAffected().get(counts.size()) : Long.valueOf(0));
    }
    return counts;
  }
}
