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

/// What stands in brackets behind `COPY`.
///
/// @param delimiter between columns; one byte, as are `quote` and `escape`
/// @param nullText what stands for NULL
/// @param forceQuote columns that are written in quotes, as are those of the next two; `*` for all
/// @param forceNotNull columns in which nothing is NULL
/// @param forceNull columns in which `nullText` is NULL also in quotes
/// @param encoding of all text; a character below 0x80 is that byte in it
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
  /// How rows are written.
  public enum Format {
    TEXT,
    CSV,
    BINARY
  }

  /// Whether the first line names the columns, and whether these must be the right ones.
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
  private static final Set<String> OF_CSV =
      Set.of("quote", "escape", "force_quote", "force_not_null", "force_null");

  /// Characters that stand for something else behind a backslash.
  private static final String NO_DELIMITERS = "\\.abcdefghijklmnopqrstuvwxyz0123456789";

  private static final Pattern COLUMN = Pattern.compile("\\s*(?:\"((?:[^\"]|\"\")*)\"|([^,]*))");

  /// Sees that they go together.
  ///
  /// @param options names in small letters with their values; columns are parted by commas, and
  ///                those that are not in small letters stand in double quotes
  /// @param reads whether it is `COPY FROM`
  /// @throws CopyFailure if they do not
  public static CopyOptions of(Map<String, String> options, boolean reads) {
    for (String name : options.keySet()) {
      if (!KNOWN.contains(name)) {
        throw refused(SYNTAX, "option \"" + name + "\" not recognized");
      }
    }
    Format format = format(options.getOrDefault("format", "text"));
    requireFormat(options, format);
    requireDirection(options, reads);
    boolean csv = format == Format.CSV;
    char quote = character(options, "quote", "\"");
    var parsed =
        new CopyOptions(
            format,
            character(options, "delimiter", csv ? "," : "\t"),
            options.getOrDefault("null", csv ? "" : "\\N"),
            header(options.getOrDefault("header", "false"), reads),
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
      default -> throw refused(BAD_PARAMETER, "COPY format \"" + name + "\" not recognized");
    };
  }

  private static void requireFormat(Map<String, String> options, Format format) {
    for (String name : List.of("delimiter", "null", "header")) {
      if (format == Format.BINARY && options.containsKey(name)) {
        throw refused(
            SYNTAX, "cannot specify " + name.toUpperCase(Locale.ROOT) + " in BINARY mode");
      }
    }
    for (String name : OF_CSV) {
      if (format != Format.CSV && options.containsKey(name)) {
        throw refused(
            NOT_SUPPORTED, "COPY " + name.toUpperCase(Locale.ROOT) + " requires CSV mode");
      }
    }
  }

  private static void requireDirection(Map<String, String> options, boolean reads) {
    List<String> others =
        reads ? List.of("force_quote") : List.of("force_not_null", "force_null", "freeze");
    for (String name : others) {
      if (options.containsKey(name)) {
        throw refused(
            NOT_SUPPORTED,
            "COPY "
                + name.toUpperCase(Locale.ROOT)
                + " cannot be used with COPY "
                + (reads ? "FROM" : "TO"));
      }
    }
  }

  private static char character(Map<String, String> options, String name, String otherwise) {
    String text = options.getOrDefault(name, otherwise);
    if (text.length() != 1 || text.charAt(0) >= 0x80) {
      throw refused(NOT_SUPPORTED, "COPY " + name + " must be a single one-byte character");
    }
    return text.charAt(0);
  }

  private static Header header(String value, boolean reads) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "false", "off", "0" -> Header.NONE;
      case "", "true", "on", "1" -> Header.PRESENT;
      case "match" -> {
        if (!reads) {
          throw refused(NOT_SUPPORTED, "cannot use \"match\" with HEADER in COPY TO");
        }
        yield Header.MATCH;
      }
      default -> throw refused(SYNTAX, "header requires a Boolean value or \"match\"");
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
      throw refused(BAD_PARAMETER, "COPY delimiter cannot be newline or carriage return");
    }
    if (nullText.indexOf('\n') >= 0 || nullText.indexOf('\r') >= 0) {
      throw refused(
          BAD_PARAMETER, "COPY null representation cannot use newline or carriage return");
    }
    if (format == Format.TEXT && NO_DELIMITERS.indexOf(delimiter) >= 0) {
      throw refused(BAD_PARAMETER, "COPY delimiter cannot be \"" + delimiter + '"');
    }
    if (nullText.indexOf(delimiter) >= 0) {
      throw refused(
          BAD_PARAMETER, "COPY delimiter character must not appear in the NULL specification");
    }
    if (format == Format.CSV && delimiter == quote) {
      throw refused(BAD_PARAMETER, "COPY delimiter and quote must be different");
    }
    if (format == Format.CSV && nullText.indexOf(quote) >= 0) {
      throw refused(BAD_PARAMETER, "CSV quote character must not appear in the NULL specification");
    }
  }

  /// For each column whether one of the lists names it.
  ///
  /// @throws CopyFailure if it names one that is not copied
  static boolean[] chosen(List<String> names, List<CopyColumn> columns) {
    boolean all = names.equals(List.of("*"));
    boolean[] chosen = new boolean[columns.size()];
    for (int i = 0; i < chosen.length; i++) {
      chosen[i] = all || names.contains(columns.get(i).name());
    }
    for (String name : names) {
      if (!all && columns.stream().noneMatch(column -> column.name().equals(name))) {
        throw refused("42703", "column \"" + name + "\" is not copied");
      }
    }
    return chosen;
  }

  static CopyFailure refused(String sqlState, String message) {
    return new CopyFailure(sqlState, message, null);
  }

  boolean isUtf8() {
    return encoding.equals(StandardCharsets.UTF_8);
  }
}
