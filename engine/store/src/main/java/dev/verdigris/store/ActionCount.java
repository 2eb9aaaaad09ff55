package dev.verdigris.store;

/// The pending actions of one constraint.
///
/// @param action the clause of the schema, such as `ON DELETE CASCADE`
/// @param pending the number of listed rows to which it applies
/// @param applied how many of them it has changed. Another constraint or a trigger can prevent that
public record ActionCount(String table, String columns, String action, long pending, long applied) {
  /// Adds the rows of another count of the same constraint.
  public ActionCount plus(ActionCount other) {
    return new ActionCount(
        table, columns, action, pending + other.pending, applied + other.applied);
  }
}
