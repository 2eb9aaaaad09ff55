package dev.verdigris.script;

/// A template that makes no sense, or failed while it ran.
public final class ScriptException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Position at;
  private final transient Value thrown;
  private final boolean isFinal;

  ScriptException(Position at, String message) {
    this(at, message, new Value.Text(message), false);
  }

  private ScriptException(Position at, String message, Value thrown, boolean isFinal) {
    super(at + ": " + message);
    this.at = at;
    this.thrown = thrown;
    this.isFinal = isFinal;
  }

  /// What `throw` throws.
  static ScriptException of(Position at, Value thrown) {
    return new ScriptException(at, Printing.plain(thrown), thrown, false);
  }

  /// One that no `catch` of the script gets.
  static ScriptException atLimit(Position at, String message) {
    return new ScriptException(at, message, new Value.Text(message), true);
  }

  public Position at() {
    return at;
  }

  Value thrown() {
    return thrown;
  }

  boolean isFinal() {
    return isFinal;
  }
}
