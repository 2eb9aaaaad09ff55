package dev.verdigris.postgres.types;

/// Thrown when a value is invalid for its type or cannot be encoded as that type.
public final class InvalidValueException extends RuntimeException {
  private static final long serialVersionUID = 1;

  static final String BAD_TEXT = "22P02";
  static final String BAD_BINARY = "22P03";
  static final String OUT_OF_RANGE = "22003";
  static final String BAD_TIME = "22007";
  static final String TIME_OUT_OF_RANGE = "22008";
  static final String BAD_PARAMETER = "22023";
  static final String BAD_CHARACTERS = "22021";

  /// The maximum length of a value that is quoted in a message.
  private static final int QUOTED_CHARS_MAX = 200;

  private final String sqlState;

  InvalidValueException(String sqlState, String message) {
    super(message, null, false, false);
    this.sqlState = sqlState;
  }

  static InvalidValueException syntax(PgType type, String text) {
    return new InvalidValueException(
        BAD_TEXT, "invalid input syntax for type " + type.sqlName() + ": " + quoted(text));
  }

  static InvalidValueException outOfRange(PgType type, String text) {
    return new InvalidValueException(
        OUT_OF_RANGE, "value " + quoted(text) + " is out of range for type " + type.sqlName());
  }

  static InvalidValueException binary(PgType type, int length) {
    return new InvalidValueException(
        BAD_BINARY,
        "incorrect binary data format for type " + type.sqlName() + " in " + length + " bytes");
  }

  /// Creates the error for a stored value that cannot be sent as `type`.
  static InvalidValueException stored(PgType type, Value value) {
    return new InvalidValueException(
        BAD_TEXT,
        "stored value "
            + quoted(value.toString())
            + " is not valid for type "
            + type.sqlName()
            + "; use CAST to read it as another type");
  }

  InvalidValueException inColumn(String name) {
    return new InvalidValueException(sqlState, "column \"" + name + "\": " + message());
  }

  static String quoted(String text) {
    return text.length() <= QUOTED_CHARS_MAX
        ? '"' + text + '"'
        : '"' + text.substring(0, QUOTED_CHARS_MAX) + "...\"";
  }

  /// Returns the five-character SQLSTATE code.
  public String sqlState() {
    return sqlState;
  }

  /// Returns the human-readable description.
  public String message() {
    return String.valueOf(getMessage());
  }
}
