package dev.verdigris.sqlite;

/// An aggregate SQL function implemented in Java, which can also be used as a window function.
///
/// All methods run inside [Statement#step]. An exception fails the statement, as for
/// [ScalarFunction].
@FunctionalInterface
public interface AggregateFunction {
  /// Creates the state of one group. A group without rows has none, and its result is NULL.
  ///
  /// @param first the arguments of the group's first row, which [State#add] receives next
  State start(Arguments first);

  /// The rows of one group or window frame.
  interface State {
    void add(Arguments arguments);

    /// Removes the oldest row, which has left the window frame.
    void remove(Arguments arguments);

    /// Computes the result for the current rows. May be called repeatedly.
    void value(FunctionResult result);

    /// Called once after the last other call, also if the statement fails.
    default void close() {}
  }
}
