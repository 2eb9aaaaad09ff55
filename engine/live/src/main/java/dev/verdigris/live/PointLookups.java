package dev.verdigris.live;

import dev.verdigris.live.plan.Plan;
import dev.verdigris.live.plan.Probe;
import dev.verdigris.live.plan.ResultPartition;
import dev.verdigris.live.plan.RowQuery;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Recognizes plans whose work per written row is bounded, whatever the tables contain: SQLite
/// compiles each of their statements to a short program without loops or function calls. Checking
/// the program instead of the SQL also covers generated columns and the choice of indexes.
///
/// Sources: sqlite.org/opcode.html.
final class PointLookups {
  private static final int STATEMENTS_MAX = 4;
  private static final int SQL_CHARS_MAX = 4_096;
  private static final int INSTRUCTIONS_MAX = 256;

  /// Opcodes that read at most one row and create no value larger than their operands. An opcode
  /// that a later SQLite adds only makes a plan count as unbounded.
  private static final Set<String> OPCODES =
      Set.of(
          """
          Init Goto Halt Noop Transaction TableLock OpenRead ReopenIdx Close ResultRow NullRow
          IfNullRow SeekRowid NotExists SeekGE SeekLE IdxGT IdxLT DeferredSeek IdxRowid Rowid Column
          Variable Integer Int64 Real String String8 Blob Null Copy SCopy Affinity RealAffinity Cast
          MustBeInt CollSeq Eq Ne Lt Le Gt Ge If IfNot IfPos IsNull NotNull IsTrue IsType ZeroOrNull
          And Or Not Add Subtract Multiply Divide Remainder BitAnd BitOr BitNot ShiftLeft ShiftRight
          """
              .strip()
              .split("\\s+"));

  private PointLookups() {}

  /// Returns whether the plan is incremental and consists of point lookups.
  static boolean isBounded(Plan plan, Connection connection) {
    var statements = new LinkedHashSet<String>();
    plan.tableProbes().values().forEach(probes -> addLookups(probes, statements));
    for (ResultPartition partition : plan.partitions()) {
      addLookups(partition.onward(), statements);
      RowQuery rows = partition.rows();
      if (rows != null) {
        statements.add(rows.sql());
      }
    }
    return plan instanceof Plan.Keyed
        && statements.size() <= STATEMENTS_MAX
        && statements.stream().allMatch(sql -> isPointLookup(sql, connection));
  }

  private static void addLookups(List<Probe> probes, Set<String> statements) {
    for (Probe probe : probes) {
      if (probe instanceof Probe.Lookup(var sql, _, _)) {
        statements.add(sql);
      }
    }
  }

  private static boolean isPointLookup(String sql, Connection connection) {
    if (sql.length() > SQL_CHARS_MAX) {
      return false;
    }
    try (Statement program = connection.prepare("EXPLAIN " + sql)) {
      for (int count = 0; program.step(); count++) {
        if (count == INSTRUCTIONS_MAX || !OPCODES.contains(String.valueOf(program.columnText(1)))) {
          return false;
        }
      }
      return true;
    } catch (SqliteException _) {
      return false; // The evaluation of the query reports the error.
    }
  }
}
