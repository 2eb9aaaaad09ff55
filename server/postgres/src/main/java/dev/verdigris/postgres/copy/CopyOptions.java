package dev.verdigris.postgres.copy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The options of a `COPY` statement.
///
/// @param delimiter the column separator; a single byte, like `quote` and `escape`
/// @param nullText the string that represents NULL
/// @param forceQuote the columns that are always quoted; in this list and the next two, `*` means
///     all columns
/// @param forceNotNull the columns in which no value is read as NULL
/// @param forceNull the columns in which `nullText` is read as NULL even when quoted
/// @param encoding the encoding of all text; must be ASCII-compatible
public record CopyOptions(
    Format format,
    char delimiter,
    String nullText,
    Header header,
    char quote,
    char escape,
    List<String> forceQuote,
    List<String> forceNotNull,
    List<String> forceNull,
    Charset encoding) {
  /// The data format.
  public enum Format {
    TEXT,
    CSV,
    BINARY
  }

  /// Whether the first line contains the column names, and whether they must match.
  public enum Header {
    NONE,
    PRESENT,
    MATCH
  }

  private static final String SYNTAX = "42601";
  private static final String NOT_SUPPORTED = "0A000";
  private static final String BAD_PARAMETER = "22023";

  private static final Set<String> KNOWN =
      Set.of(
          "format",
          "delimiter",
          "null",
          "header",
          "quote",
          "escape",
          "force_quote",
          "force_not_null",
          "force_null",
          "encoding",
          "freeze");
  private static final Set<String> CSV_ONLY =
      Set.of("quote", "escape", "force_quote", "force_not_null", "force_null");

  /// Characters that cannot be delimiters, because they have a special meaning after a backslash.
  private static final String RESERVED_CHARACTERS = "\\.abcdefghijklmnopqrstuvwxyz0123456789";

  private static final Pattern COLUMN = Pattern.compile("\\s*(?:\"((?:[^\"]|\"\")*)\"|([^,]*))");

  /// Parses and validates the options.
  ///
  /// @param options the values by lowercase option name; column lists are comma-separated, and
  ///     names that are not lowercase are double-quoted
  /// @param isCopyFrom whether the statement is `COPY FROM`
  /// @throws CopyException if the options are invalid or conflict
  public static CopyOptions of(Map<String, String> options, boolean isCopyFrom) {
    for (String name : options.keySet()) {
      if (!KNOWN.contains(name)) {
        throw invalidOption(SYNTAX, "option \"" + name + "\" not recognized");
      }
    }
    Format format = format(options.getOrDefault("format", "text"));
    requireFormat(options, format);
    requireDirection(options, isCopyFrom);
    boolean csv = format == Format.CSV;
    char quote = character(options, "quote", "\"");
    var parsed =
        new CopyOptions(
            format,
            character(options, "delimiter", csv ? "," : "\t"),
            options.getOrDefault("null", csv ? "" : "\\N"),
            header(options.getOrDefault("header", "false"), isCopyFrom),
            quote,
            character(options, "escape", String.valueOf(quote)),
            columns(options.get("force_quote")),
            columns(options.get("force_not_null")),
            columns(options.get("force_null")),
            Encodings.named(options.getOrDefault("encoding", "UTF8")));
    parsed.requireDistinct();
    return parsed;
  }

  private static Format format(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "text" -> Format.TEXT;
      case "csv" -> Format.CSV;
      case "binary" -> Format.BINARY;
      default -> throw invalidOption(BAD_PARAMETER, "COPY format \"" + name + "\" not recognized");
    };
  }

  private static void requireFormat(Map<String, String> options, Format format) {
    for (String name : List.of("delimiter", "null", "header")) {
      if (format == Format.BINARY && options.containsKey(name)) {
        throw invalidOption(
            SYNTAX, "cannot specify " + name.toUpperCase(Locale.ROOT) + " in BINARY mode");
      }
    }
    for (String name : CSV_ONLY) {
      if (format != Format.CSV && options.containsKey(name)) {
        throw invalidOption(
            NOT_SUPPORTED, "COPY " + name.toUpperCase(Locale.ROOT) + " requires CSV mode");
      }
    }
  }

  private static void requireDirection(Map<String, String> options, boolean isCopyFrom) {
    List<String> disallowed =
        isCopyFrom ? List.of("force_quote") : List.of("force_not_null", "force_null", "freeze");
    for (String name : disallowed) {
      if (options.containsKey(name)) {
        throw invalidOption(
            NOT_SUPPORTED,
            "COPY "
                + name.toUpperCase(Locale.ROOT)
                + " cannot be used with COPY "
                + (isCopyFrom ? "FROM" : "TO"));
      }
    }
  }

  private static char character(Map<String, String> options, String name, String defaultValue) {
    String text = options.getOrDefault(name, defaultValue);
    if (text.length() != 1 || text.charAt(0) >= 0x80) {
      throw invalidOption(NOT_SUPPORTED, "COPY " + name + " must be a single one-byte character");
    }
    return text.charAt(0);
  }

  private static Header header(String value, boolean isCopyFrom) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "false", "off", "0" -> Header.NONE;
      case "", "true", "on", "1" -> Header.PRESENT;
      case "match" -> {
        if (!isCopyFrom) {
          throw invalidOption(NOT_SUPPORTED, "cannot use \"match\" with HEADER in COPY TO");
        }
        yield Header.MATCH;
      }
      default -> throw invalidOption(SYNTAX, "header requires a Boolean value or \"match\"");
    };
  }

  private static List<String> columns(@Nullable String list) {
    if (list == null) {
      return List.of();
    }
    var names = new ArrayList<String>();
    var column = COLUMN.matcher(list);
    for (int at = 0; at <= list.length() && column.find(at); at = column.end() + 1) {
      names.add(
          column.group(1) == null
              ? column.group(2).strip()
              : column.group(1).replace("\"\"", "\""));
    }
    return List.copyOf(names);
  }

  private void requireDistinct() {
    if (format == Format.BINARY) {
      return;
    }
    if (delimiter == '\n' || delimiter == '\r') {
      throw invalidOption(BAD_PARAMETER, "COPY delimiter cannot be newline or carriage return");
    }
    if (nullText.indexOf('\n') >= 0 || nullText.indexOf('\r') >= 0) {
      throw invalidOption(
          BAD_PARAMETER, "COPY null representation cannot use newline or carriage return");
    }
    if (format == Format.TEXT && RESERVED_CHARACTERS.indexOf(delimiter) >= 0) {
      throw invalidOption(BAD_PARAMETER, "COPY delimiter cannot be \"" + delimiter + '"');
    }
    if (nullText.indexOf(delimiter) >= 0) {
      throw invalidOption(
          BAD_PARAMETER, "COPY delimiter character must not appear in the NULL specification");
    }
    if (format == Format.CSV && delimiter == quote) {
      throw invalidOption(BAD_PARAMETER, "COPY delimiter and quote must be different");
    }
    if (format == Format.CSV && nullText.indexOf(quote) >= 0) {
      throw invalidOption(
          BAD_PARAMETER, "CSV quote character must not appear in the NULL specification");
    }
  }

  /// Returns, for each column, whether `names` includes it.
  ///
  /// @throws CopyException if `names` includes a column that is not being copied
  static boolean[] selected(List<String> names, List<CopyColumn> columns) {
    boolean all = names.equals(List.of("*"));
    boolean[] selected = new boolean[columns.size()];
    for (int i = 0; i < selected.length; i++) {
      selected[i] = all || names.contains(columns.get(i).name());
    }
    for (String name : names) {
      if (!all && columns.stream().noneMatch(column -> column.name().equals(name))) {
        throw invalidOption("42703", "column \"" + name + "\" is not copied");
      }
    }
    return selected;
  }

  static CopyException invalidOption(String sqlState, String message) {
    return new CopyException(sqlState, message, null);
  }

  boolean isUtf8() {
    return encoding.equals(StandardCharsets.UTF_8);
  }
}
