package dev.verdigris.sqlite;

/// A boolean configuration option of one connection.
///
/// Sources: sqlite.org/c3ref/c_dbconfig_defensive.html.
public enum Setting {
  /// The query planner stability guarantee: a plan does not depend on bound values. Without it, SQLite
  /// compiles some statements again for each execution.
  STABLE_PLANS(1007),

  /// Foreign keys are enforced.
  FOREIGN_KEYS(1002),
  /// Triggers are enabled. Changing this recompiles all statements.
  TRIGGERS(1003),
  /// Features that let SQL corrupt the file, such as `writable_schema`, are disabled.
  DEFENSIVE(1010),
  /// Functions without [FunctionFlag#INNOCUOUS] may be used in views, triggers and other schema
  /// objects.
  TRUSTED_SCHEMA(1017),
  /// In queries and DML, a double-quoted identifier that does not resolve is treated as a string.
  DOUBLE_QUOTED_STRINGS(1013),
  /// Like [#DOUBLE_QUOTED_STRINGS], but for `CREATE` statements.
  DOUBLE_QUOTED_STRINGS_IN_SCHEMA(1014);

  final int code;

  Setting(int code) {
    this.code = code;
  }
}
