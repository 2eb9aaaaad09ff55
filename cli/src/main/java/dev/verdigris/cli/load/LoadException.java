package dev.verdigris.cli.load;

/// Thrown when the input cannot be loaded. The command adds the input's name to the message, and
/// reports which rows were loaded.
final class LoadException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private static final int QUOTED_CHARS_MAX = 60;

  LoadException(String message) {
    super(message, null, false, false);
  }

  static LoadException inLine(long line, String problem) {
    return new LoadException("line " + line + ": " + problem);
  }

  static LoadException inColumn(String location, String column, String problem) {
    return new LoadException(location + ", column " + quote(column) + ": " + problem);
  }

  /// Describes a value whose location the caller adds.
  static LoadException invalid(String value, String problem, String remedy) {
    return new LoadException(quote(value) + " " + problem + "; " + remedy);
  }

  /// Quotes text from the input for a message, shortened and without control characters.
  static String quote(String text) {
    return '"'
        + printable(
            text.length() <= QUOTED_CHARS_MAX ? text : text.substring(0, QUOTED_CHARS_MAX) + "...")
        + '"';
  }

  /// Replaces the characters that a terminal would interpret.
  static String printable(String text) {
    return text.replaceAll("\\p{Cc}", "·");
  }

  String problem() {
    return String.valueOf(getMessage());
  }
}
