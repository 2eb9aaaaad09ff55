package dev.verdigris.postgres.types;

/// A value that is not one of its type, or cannot be sent as one.
public final class BadValue extends RuntimeException {
  private static final long serialVersionUID = 1;

  static final String BAD_TEXT = "22P02";
  static final String BAD_BINARY = "22P03";
  static final String OUT_OF_RANGE = "22003";
  static final String BAD_TIME = "22007";
  static final String TIME_OUT_OF_RANGE = "22008";
  static final String BAD_PARAMETER = "22023";
  static final String BAD_CHARACTERS = "22021";

  /// Of a value that is shown in a message.
  private static final int SHOWN_CHARS_MAX = 200;

  private final String sqlState;

  BadValue(String sqlState, String message) {
    super(message, null, false, false);
    this.sqlState = sqlState;
  }

  static BadValue syntax(PgType type, String text) {
    return new BadValue(
        BAD_TEXT, "invalid input syntax for type " + type.sqlName() + ": " + quoted(text));
  }

  static BadValue outOfRange(PgType type, String text) {
    return new BadValue(
        OUT_OF_RANGE, "value " + quoted(text) + " is out of range for type " + type.sqlName());
  }

  static BadValue binary(PgType type, int length) {
    return new BadValue(
        BAD_BINARY,
        "incorrect binary data format for type " + type.sqlName() + " in " + length + " bytes");
  }

  /// Of a stored value that cannot be announced as `type`.
  static BadValue stored(PgType type, Value value) {
    return new BadValue(
        BAD_TEXT,
        quoted(value.toString())
            + " is stored, which is no value of"
            + " type "
            + type.sqlName()
            + "; a query with CAST can show it");
  }

  BadValue inColumn(String name) {
    return new BadValue(sqlState, "column \"" + name + "\": " + message());
  }

  static String quoted(String text) {
    return text.length() <= SHOWN_CHARS_MAX
        ? '"' + text + '"'
        : '"' + text.substring(0, SHOWN_CHARS_MAX) + "...\"";
  }

  /// Five characters that tell clients what kind of failure it is.
  public String sqlState() {
    return sqlState;
  }

  /// What is wrong, for people.
  public String message() {
    return String.valueOf(getMessage());
  }
}
