package dev.verdigris.sqlite;

import java.util.List;

/// A table-valued SQL function implemented in Java, used as in `SELECT * FROM name(1, 2)`.
///
/// The arguments are also hidden columns, so `WHERE parameter = 1` is equivalent. The function must
/// have no side effects, because views and triggers may use it even if the schema is untrusted.
///
/// Sources: sqlite.org/vtab.html, "eponymous virtual tables" and "table-valued functions".
public interface TableFunction {
  /// Returns the names of the columns that `SELECT *` returns.
  List<String> columns();

  /// Returns the parameter names. A call may omit any number of trailing arguments.
  List<String> parameters();

  /// Starts a scan, positioned on the first row.
  ///
  /// This method and those of [Rows] run inside [Statement#step]. An exception fails the statement,
  /// as for [ScalarFunction]. `arguments` is valid only until this method returns.
  Rows rows(Arguments arguments) throws Exception;

  /// The rows of one scan.
  interface Rows {
    /// Returns false once the scan has passed the last row.
    boolean hasRow() throws Exception;

    /// Moves to the next row; only called when there is a row.
    void advance() throws Exception;

    /// Reads a column of the current row. Columns are numbered from 0 and followed by the
    /// parameters.
    void column(int column, FunctionResult result) throws Exception;
  }
}
