package dev.verdigris.cli.load;

import dev.verdigris.cli.load.InsertStatements.Insert;
import dev.verdigris.cli.load.TargetTable.ForeignKey;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the row for which a node has rejected a batch.
///
/// A node reports only the failed statement, which has many rows. The batch is therefore repeated
/// with one statement for each of those rows, in a transaction that cannot commit.
record RejectionLocator(VerdigrisClient node, InsertStatements statements) {
  /// @param row the rejected row; null if it is unknown, or if the rows are not the cause
  record Rejection(@Nullable Row row, String cause) {}

  /// A node's error message in its parts.
  ///
  /// @param statement the index of the failed statement, or -1 if the message has none
  private record Failure(String cause, int statement) {
    private static final Pattern STATEMENT = Pattern.compile(", in statement (\\d+) of \\d+: ");

    static Failure of(ClientException rejection) {
      String message = String.valueOf(rejection.getMessage());
      Matcher suffix = STATEMENT.matcher(message);
      return suffix.find()
          ? new Failure(message.substring(0, suffix.start()), Integer.parseInt(suffix.group(1)) - 1)
          : new Failure(message, -1);
    }

    boolean isForeignKey() {
      return cause.startsWith("FOREIGN KEY constraint failed");
    }
  }

  /// A node rolls back a transaction in which a query returns a row.
  private static final String ROLL_BACK = "SELECT 1";

  private static final String ROLLED_BACK = "Execute returned results";

  Rejection locate(Batch batch, ClientException rejection) {
    Failure failure = Failure.of(rejection);
    Rejection orphan = failure.isForeignKey() ? findOrphan(batch) : null;
    if (orphan != null) {
      return orphan;
    }
    boolean isOnlyStatement = batch.preamble().size() + batch.inserts().size() == 1;
    int failed = (isOnlyStatement ? 0 : failure.statement()) - batch.preamble().size();
    if (failed < 0) {
      return new Rejection(null, failure.cause());
    }
    var probe = new ArrayList<>(batch.preamble());
    batch.inserts().subList(0, failed).forEach(insert -> probe.add(insert.statement()));
    int start = probe.size();
    List<Insert> singles = statements.of(batch.inserts().get(failed).rows(), 1);
    singles.forEach(insert -> probe.add(insert.statement()));
    Failure single = run(probe);
    int index = single.statement() - start;
    // On its own, a row can violate a foreign key that a later row of the statement satisfies.
    boolean isSpurious =
        single.isForeignKey() && !failure.isForeignKey() && statements.table().referencesItself();
    return index < 0 || index >= singles.size() || isSpurious
        ? new Rejection(null, failure.cause())
        : new Rejection(singles.get(index).rows().getFirst(), single.cause());
  }

  /// Finds a row that references a missing row. A deferred foreign key fails only at the commit,
  /// so repeating the inserts would not reveal it.
  private @Nullable Rejection findOrphan(Batch batch) {
    TargetTable table = statements.table();
    for (ForeignKey key : table.foreignKeys()) {
      Set<List<@Nullable Object>> known = new HashSet<>();
      if (table.isSelfReference(key)) {
        List<Integer> parent = key.parentColumns().stream().map(table::indexOf).toList();
        batch.rows().forEach(row -> known.add(values(row, parent)));
      }
      String sql =
          "%s WHERE NOT EXISTS (SELECT 1 FROM %s WHERE %s)"
              .formatted(
                  ROLL_BACK,
                  TargetTable.quoted(key.parent()),
                  key.parentColumns().stream()
                      .map(column -> TargetTable.quoted(column) + " = ?")
                      .collect(Collectors.joining(" AND ")));
      var rows = new ArrayList<Row>();
      var probe = new ArrayList<Statement>();
      for (Row row : batch.rows()) {
        List<@Nullable Object> values = values(row, key.columns());
        if (!values.contains(null) && known.add(values)) {
          rows.add(row);
          probe.add(new Statement(sql, values));
        }
      }
      Failure failure = run(probe);
      int index = failure.statement();
      if (failure.cause().startsWith(ROLLED_BACK) && index >= 0 && index < rows.size()) {
        return new Rejection(
            rows.get(index),
            "FOREIGN KEY constraint failed: table %s has no row for %s = %s; load that row first"
                .formatted(
                    key.parent(),
                    table.names(key.columns()),
                    probe.get(index).params().stream()
                        .map(value -> LoadException.quote(String.valueOf(value)))
                        .collect(Collectors.joining(", "))));
      }
    }
    return null;
  }

  private static List<@Nullable Object> values(Row row, List<Integer> columns) {
    var values = new ArrayList<@Nullable Object>();
    columns.forEach(column -> values.add(row.parameter(column)));
    return values;
  }

  /// Runs statements without committing them, and returns the first failure.
  private Failure run(List<Statement> probe) {
    var all = new ArrayList<>(probe);
    all.add(Statement.of(ROLL_BACK));
    try {
      node.transact(all, null);
    } catch (ClientException rejection) {
      return Failure.of(rejection);
    }
    throw new IllegalStateException("the node committed a transaction that contains a query");
  }
}
