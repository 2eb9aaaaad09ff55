package dev.verdigris.script;

/// Thrown when a template has a syntax error or fails at run time.
public final class ScriptException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Value thrown;
  private final boolean isUncatchable;

  ScriptException(Position at, String message) {
    this(at, message, new Value.Text(message), false);
  }

  private ScriptException(Position at, String message, Value thrown, boolean isUncatchable) {
    super(at + ": " + message);
    this.thrown = thrown;
    this.isUncatchable = isUncatchable;
  }

  /// Creates the exception for a `throw` statement.
  static ScriptException of(Position at, Value thrown) {
    return new ScriptException(at, ValueFormat.plain(thrown), thrown, false);
  }

  /// Creates an exception that the script cannot catch.
  static ScriptException limitExceeded(Position at, String message) {
    return new ScriptException(at, message, new Value.Text(message), true);
  }

  Value thrown() {
    return thrown;
  }

  boolean isUncatchable() {
    return isUncatchable;
  }
}
