package dev.verdigris.sqlite;

/// A scalar SQL function implemented in Java.
@FunctionalInterface
public interface ScalarFunction {
  /// Computes one result, which is NULL unless a value is set on `result`.
  ///
  /// Runs inside [Statement#step], on its thread. Both arguments are reused views that are valid
  /// only until the call returns. If the function throws, the statement fails with the throwable's
  /// message, and the [SqliteException] has the throwable as its cause. An `Error` is rethrown
  /// unchanged. The function may run other statements on the connection, but must not close it.
  void call(Arguments arguments, FunctionResult result) throws Exception;
}
