package dev.verdigris.sqlite;

/// Flags that declare a function's properties and control where SQL may call it.
///
/// Sources: sqlite.org/c3ref/c_deterministic.html.
public enum FunctionFlag {
  /// The function returns the same result for the same arguments within one statement.
  DETERMINISTIC(0x800),
  /// Only top-level SQL may call the function; views, triggers, indexes and other schema objects
  /// may not.
  DIRECTONLY(0x8_0000),
  /// The function has no side effects, so an untrusted schema may call it.
  INNOCUOUS(0x20_0000);

  final int bit;

  FunctionFlag(int bit) {
    this.bit = bit;
  }
}
