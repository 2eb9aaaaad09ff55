package dev.verdigris.cli.load;

import dev.verdigris.cli.load.InsertStatements.Insert;
import dev.verdigris.client.EncodedTransaction;
import dev.verdigris.client.Statement;
import java.util.ArrayList;
import java.util.List;

/// The rows of one transaction.
///
/// @param preamble the statements that precede the inserts, namely `CREATE TABLE`
record Batch(
    List<Statement> preamble, List<Row> rows, List<Insert> inserts, EncodedTransaction request) {
  /// These limits keep a transaction short, so that other writes and replication continue.
  static final int ROWS_MAX = 10_000;

  static final int WEIGHT_MAX = 4 << 20;

  static Batch of(List<Statement> preamble, List<Row> rows, InsertStatements statements) {
    List<Insert> inserts = statements.of(rows);
    var all = new ArrayList<>(preamble);
    inserts.forEach(insert -> all.add(insert.statement()));
    return new Batch(preamble, rows, inserts, EncodedTransaction.of(all));
  }
}
