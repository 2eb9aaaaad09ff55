package dev.verdigris.postgres;

import dev.verdigris.postgres.catalog.Settings;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What `SET` and `SHOW` are about. Few of them have an effect here; clients read back what they
/// set.
final class Variables {
  static final String READ_ONLY = "transaction_read_only";
  static final String ISOLATION = "transaction_isolation";

  /// Before the names of what is so in each transaction that does not say otherwise.
  static final String DEFAULT = "default_";

  private static final String STATEMENT_TIMEOUT = "statement_timeout";
  private static final Pattern TIME = Pattern.compile("(\\d{1,15})\\s*(us|ms|s|min|h|d)?");

  /// `-c name=value` or `--name=value`, with a backslash before spaces in the value.
  private static final Pattern OPTION =
      Pattern.compile("(?:-c\\s*|--)([\\w.-]+)=((?:\\\\.|[^\\s\\\\]){0,255})");

  private static final Pattern ESCAPED = Pattern.compile("\\\\(.)");

  /// The levels of isolation: with the latter two, a transaction sees one state of the database.
  private static final List<String> LEVELS =
      List.of("read uncommitted", "read committed", "repeatable read", "serializable");

  private static final int FIRST_OF_ONE_STATE = 2;

  /// Clients are told of these at the start and whenever they change.
  private static final List<String> REPORTED =
      List.of(
          "server_version",
          "server_encoding",
          "client_encoding",
          "application_name",
          DEFAULT + READ_ONLY,
          "in_hot_standby",
          "is_superuser",
          "session_authorization",
          "DateStyle",
          "IntervalStyle",
          "TimeZone",
          "integer_datetimes",
          "standard_conforming_strings");

  private final Map<String, String> fixed = names();
  private final Map<String, String> started = names();
  private final Map<String, String> set = names();

  /// What is so until the end of the transaction.
  private final Map<String, String> local = names();

  /// What was set before the transaction; null if it has set nothing.
  private @Nullable Map<String, String> before;

  private final Map<String, String> told = new HashMap<>();

  // What follows from the others.
  private boolean hasNews = true;
  private Duration statementTimeout = Duration.ZERO;
  private boolean isReadOnly;
  private boolean seesOneState;

  /// @param parameters of the client's first message
  Variables(String user, boolean isAdmin, boolean isReadOnly, Map<String, String> parameters) {
    fixed.putAll(
        Map.of(
            "server_version",
            Settings.SERVER_VERSION,
            "server_encoding",
            "UTF8",
            "integer_datetimes",
            "on",
            "in_hot_standby",
            "off",
            "is_superuser",
            isAdmin ? "on" : "off",
            "session_authorization",
            user,
            "standard_conforming_strings",
            "on",
            "client_encoding",
            "UTF8"));
    started.putAll(
        Map.of(
            "application_name",
            "",
            "DateStyle",
            "ISO, MDY",
            "IntervalStyle",
            "postgres",
            "TimeZone",
            "UTC",
            DEFAULT + READ_ONLY,
            isReadOnly ? "on" : "off",
            "search_path",
            "\"$user\", public",
            DEFAULT + ISOLATION,
            "read committed",
            STATEMENT_TIMEOUT,
            "0",
            "extra_float_digits",
            "1",
            "max_identifier_length",
            "63"));
    parameters.forEach(
        (name, value) -> {
          if (!List.of("user", "database", "options", "replication").contains(name)) {
            start(name, value);
          }
        });
    OPTION
        .matcher(parameters.getOrDefault("options", ""))
        .results()
        .forEach(
            option ->
                start(
                    option.group(1).replace('-', '_'),
                    ESCAPED.matcher(option.group(2)).replaceAll("$1")));
    changed();
  }

  private void start(String name, String value) {
    if (!fixed.containsKey(name)) {
      started.put(name, normal(name, value));
    }
  }

  private static Map<String, String> names() {
    return new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  }

  /// The names and values that clients have to be told of since this was last asked.
  Map<String, String> news() {
    if (!hasNews) {
      return Map.of();
    }
    hasNews = false;
    var news = new LinkedHashMap<String, String>();
    for (String name : REPORTED) {
      String value = String.valueOf(get(name));
      if (!value.equals(told.put(name, value))) {
        news.put(name, value);
      }
    }
    return news;
  }

  /// @return null if nobody has set it, and it has no meaning here
  @Nullable String get(String name) {
    String value = fixed.get(name);
    if (value == null) {
      value = local.get(name);
    }
    return value == null ? ofSession(name) : value;
  }

  private @Nullable String ofSession(String name) {
    if (isOfTransaction(name)) {
      return ofSession(DEFAULT + name);
    }
    String value = set.get(name);
    if (value == null) {
      value = started.get(name);
    }
    return value == null ? Settings.preset(name.toLowerCase(Locale.ROOT)) : value;
  }

  private static boolean isOfTransaction(String name) {
    return name.equalsIgnoreCase(READ_ONLY) || name.equalsIgnoreCase(ISOLATION);
  }

  /// @param value null for what it was at the start
  /// @param isLocal until the end of the transaction; else it stays if the transaction does
  void set(String name, @Nullable String value, boolean isLocal) {
    if (name.equalsIgnoreCase("client_encoding")
        && value != null
        && !value
            .toUpperCase(Locale.ROOT)
            .replaceAll("[-_\"' ]", "")
            .matches("UTF8|UNICODE|SQLASCII")) {
      throw new PgError(SqlStates.BAD_PARAMETER, "client_encoding can only be UTF8");
    }
    if (fixed.containsKey(name)) {
      return; // it says what is, and most clients that set it want just that
    }
    String normal = value == null ? null : normal(name, value);
    if (isLocal || isOfTransaction(name)) {
      local.put(name, normal == null ? atStart(name) : normal);
    } else {
      remember();
      local.remove(name);
      if (normal == null) {
        set.remove(name);
      } else {
        set.put(name, normal);
      }
    }
    changed();
  }

  private String atStart(String name) {
    String value = started.get(name);
    return value != null ? value : String.valueOf(ofSession(name));
  }

  private void remember() {
    if (before == null) {
      before = names();
      before.putAll(set);
    }
  }

  private void changed() {
    hasNews = true;
    statementTimeout = time(String.valueOf(get(STATEMENT_TIMEOUT)));
    isReadOnly = "on".equals(get(READ_ONLY));
    seesOneState = LEVELS.indexOf(get(ISOLATION)) >= FIRST_OF_ONE_STATE;
  }

  private static String normal(String name, String value) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case STATEMENT_TIMEOUT -> {
        time(value);
        yield value;
      }
      case "datestyle" -> value.toUpperCase(Locale.ROOT).contains("ISO") ? "ISO, MDY" : value;
      case READ_ONLY, DEFAULT + READ_ONLY ->
          List.of("on", "true", "yes", "1").contains(value.toLowerCase(Locale.ROOT)) ? "on" : "off";
      case ISOLATION, DEFAULT + ISOLATION -> {
        String level = value.toLowerCase(Locale.ROOT);
        if (!LEVELS.contains(level)) {
          throw invalid(
              name,
              value,
              "Available values: serializable, repeatable read,"
                  + " read committed, read uncommitted.");
        }
        yield level;
      }
      default -> value;
    };
  }

  private static PgError invalid(String name, String value, String hint) {
    return new PgError(
            SqlStates.BAD_PARAMETER,
            "invalid value for parameter \"" + name + "\": \"" + value + '"')
        .withHint(hint);
  }

  void resetAll() {
    remember();
    set.clear();
    local.clear();
    changed();
  }

  /// Takes back what was set for a transaction, and all that it has set if nothing of it is kept.
  void endTransaction(boolean isKept) {
    boolean isBack = before != null && !isKept;
    if (before != null && isBack) {
      set.clear();
      set.putAll(before);
    }
    before = null;
    if (isBack || !local.isEmpty()) {
      local.clear();
      changed();
    }
  }

  /// Whether the client is to be told what has this severity.
  boolean wants(String severity) {
    String least = String.valueOf(get("client_min_messages")).toUpperCase(Locale.ROOT);
    return !least.equals("ERROR") && (!least.equals("WARNING") || severity.equals(least));
  }

  /// For how long a statement may run; zero for no limit.
  Duration statementTimeout() {
    return statementTimeout;
  }

  /// Whether the transaction may not write.
  boolean isReadOnly() {
    return isReadOnly;
  }

  /// Whether all statements of the transaction are to see the same state of the database.
  boolean seesOneState() {
    return seesOneState;
  }

  private static Duration time(String value) {
    Matcher parts = TIME.matcher(value.strip());
    if (!parts.matches()) {
      throw invalid(
          STATEMENT_TIMEOUT,
          value,
          "Valid units for this parameter are \"us\","
              + " \"ms\", \"s\", \"min\", \"h\", and \"d\".");
    }
    long count = Long.parseLong(parts.group(1));
    return switch (parts.group(2)) {
      case "us" -> Duration.ofNanos(1_000 * count);
      case "s" -> Duration.ofSeconds(count);
      case "min" -> Duration.ofMinutes(count);
      case "h" -> Duration.ofHours(count);
      case "d" -> Duration.ofDays(count);
      case null, default -> Duration.ofMillis(count);
    };
  }
}
