package dev.verdigris.postgres.session;

import dev.verdigris.model.Position;
import dev.verdigris.node.runtime.Positions;
import dev.verdigris.postgres.catalog.Settings;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.functions.TimeZones;
import dev.verdigris.postgres.sql.command.Dialect;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A session's configuration parameters (`SET` and `SHOW`). Few of them have an effect, but clients
/// can read back whatever they set.
final class Variables {
  static final String READ_ONLY = "transaction_read_only";
  static final String ISOLATION = "transaction_isolation";

  /// The prefix of parameters that hold the default for each transaction.
  static final String DEFAULT = "default_";

  static final String DIALECT = "verdigris.dialect";
  private static final String TIME_ZONE = "TimeZone";
  private static final String INTERVAL_STYLE = "IntervalStyle";

  private static final String LOCK_TIMEOUT = "lock_timeout";
  private static final String STATEMENT_TIMEOUT = "statement_timeout";
  private static final Pattern TIME = Pattern.compile("(\\d{1,15})\\s*(us|ms|s|min|h|d)?");

  /// Matches `-c name=value` or `--name=value`. Spaces in the value are escaped with a backslash.
  private static final Pattern OPTION =
      Pattern.compile("(?:-c\\s*|--)([\\w.-]+)=((?:\\\\.|[^\\s\\\\]){0,255})");

  private static final Pattern ESCAPED = Pattern.compile("\\\\(.)");

  /// The isolation levels. With the last two, a transaction sees a single snapshot.
  private static final List<String> LEVELS =
      List.of("read uncommitted", "read committed", "repeatable read", "serializable");

  private static final int FIRST_SNAPSHOT_LEVEL = 2;

  /// The parameters that are reported to the client at startup and whenever they change.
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

  /// The total size of the names and values that a session may set.
  private static final int CHARS_MAX = 256 << 10;

  private final Map<String, String> fixed = newCaseInsensitiveMap();
  private final Map<String, String> startupValues = newCaseInsensitiveMap();
  private final Map<String, String> sessionValues = newCaseInsensitiveMap();

  /// The values that apply until the end of the transaction.
  private final Map<String, String> localValues = newCaseInsensitiveMap();

  /// The session values from before the transaction; null if the transaction has set none.
  private @Nullable Map<String, String> savedSessionValues;

  private final Map<String, String> reportedValues = new HashMap<>();

  private @Nullable Position position;

  /// Receives each new value of [SessionPositions#AFTER], and rejects it by throwing.
  private Consumer<String> awaitPositions = _ -> {};

  // The remaining fields are derived from the maps above.
  private boolean hasChanges = true;
  private Duration statementTimeout = Duration.ZERO;
  private boolean isReadOnly;
  private boolean needsSnapshot;
  private int replicas;
  private Dialect dialect = Dialect.SQLITE;
  private String timeZone = "UTC";
  private String searchPath = "";
  private boolean hasIsoIntervals;

  /// @param parameters the parameters of the StartupMessage
  Variables(
      String user,
      boolean isAdmin,
      boolean isReadOnly,
      Dialect dialect,
      Map<String, String> parameters) {
    startupValues.put(SessionPositions.AFTER, "");
    startupValues.put(SessionPositions.REPLICAS, "0");
    startupValues.put(DIALECT, dialect.name().toLowerCase(Locale.ROOT));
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
    startupValues.putAll(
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
    parameters.forEach((name, value) -> {
      if (!List.of("user", "database", "options", "replication").contains(name)) {
        setStartupValue(name, value);
      }
    });
    OPTION
        .matcher(parameters.getOrDefault("options", ""))
        .results()
        .forEach(option ->
            setStartupValue(
                option.group(1).replace('-', '_'),
                ESCAPED.matcher(option.group(2)).replaceAll("$1")));
    updateDerivedFields();
    startupValues.forEach(this::requireSupported);
  }

  private void setStartupValue(String name, String value) {
    if (name.equalsIgnoreCase(SessionPositions.AFTER)) {
      throw invalid(name, value, "Set it with SET or set_config after connecting.");
    }
    if (!fixed.containsKey(name)) {
      startupValues.put(name, normalize(name, value));
    }
  }

  private static Map<String, String> newCaseInsensitiveMap() {
    return new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  }

  /// Returns the reported parameters that have changed since the previous call.
  Map<String, String> takeChanges() {
    if (!hasChanges) {
      return Map.of();
    }
    hasChanges = false;
    var changes = new LinkedHashMap<String, String>();
    for (String name : REPORTED) {
      String value = String.valueOf(get(name));
      if (!value.equals(reportedValues.put(name, value))) {
        changes.put(name, value);
      }
    }
    return changes;
  }

  /// @return null if the parameter is neither set nor known to this server
  @Nullable String get(String name) {
    if (name.equalsIgnoreCase(SessionPositions.POSITION)) {
      return position == null ? "" : position.toToken();
    }
    String value = fixed.get(name);
    if (value == null) {
      value = localValues.get(name);
    }
    return value == null ? sessionValue(name) : value;
  }

  private @Nullable String sessionValue(String name) {
    if (isTransactionScoped(name)) {
      return sessionValue(DEFAULT + name);
    }
    String value = sessionValues.get(name);
    if (value == null) {
      value = startupValues.get(name);
    }
    return value == null ? Settings.defaultValue(name.toLowerCase(Locale.ROOT)) : value;
  }

  private static boolean isTransactionScoped(String name) {
    return name.equalsIgnoreCase(READ_ONLY) || name.equalsIgnoreCase(ISOLATION);
  }

  /// @param value null to restore the startup value
  /// @param isLocal whether the value lasts only until the end of the transaction; otherwise it
  ///     persists if the transaction commits
  void set(String name, @Nullable String value, boolean isLocal) {
    if (name.equalsIgnoreCase("client_encoding")
        && value != null
        && !value
            .toUpperCase(Locale.ROOT)
            .replaceAll("[-_\"' ]", "")
            .matches("UTF8|UNICODE|SQLASCII")) {
      throw new PgException(SqlStates.BAD_PARAMETER, "client_encoding can only be UTF8");
    }
    if (value != null) {
      requireSupported(name, value);
    }
    if (name.equalsIgnoreCase(SessionPositions.POSITION)) {
      throw new PgException("55P02", "parameter \"" + name + "\" cannot be changed")
          .withHint("To wait for a position, set " + SessionPositions.AFTER + ".");
    }
    if (name.equalsIgnoreCase(SessionPositions.AFTER) && value != null && !value.isBlank()) {
      awaitPositions.accept(value);
    }
    if (fixed.containsKey(name)) {
      return; // it has that value already
    }
    boolean isZone = dialect == Dialect.POSTGRES && name.equalsIgnoreCase(TIME_ZONE);
    String normalized =
        value == null ? null : isZone ? TimeZones.normalize(value) : normalize(name, value);
    requireCapacity(name, normalized);
    if (isLocal || isTransactionScoped(name)) {
      localValues.put(name, normalized == null ? startupValue(name) : normalized);
    } else {
      saveSessionValues();
      localValues.remove(name);
      if (normalized == null) {
        sessionValues.remove(name);
      } else {
        sessionValues.put(name, normalized);
      }
    }
    updateDerivedFields();
  }

  private void requireCapacity(String name, @Nullable String value) {
    long chars = (long) name.length() + (value == null ? 0 : value.length());
    for (Map<String, String> values : List.of(sessionValues, localValues)) {
      for (Map.Entry<String, String> each : values.entrySet()) {
        chars +=
            each.getKey().equalsIgnoreCase(name)
                ? 0
                : each.getKey().length() + each.getValue().length();
      }
    }
    if (value != null && chars > CHARS_MAX) {
      throw new PgException(
          SqlStates.TOO_LARGE,
          "the settings of a session are limited to "
              + CHARS_MAX
              + " characters; RESET some of them");
    }
  }

  private void requireSupported(String name, String value) {
    ParameterSupport.require(
        name, value, dialect, String.valueOf(fixed.get("session_authorization")));
  }

  private String startupValue(String name) {
    String value = startupValues.get(name);
    return value != null ? value : String.valueOf(sessionValue(name));
  }

  private void saveSessionValues() {
    if (savedSessionValues == null) {
      savedSessionValues = newCaseInsensitiveMap();
      savedSessionValues.putAll(sessionValues);
    }
  }

  private void updateDerivedFields() {
    hasChanges = true;
    statementTimeout = parseDuration(String.valueOf(get(STATEMENT_TIMEOUT)));
    isReadOnly = "on".equals(get(READ_ONLY));
    replicas = Positions.parseReplicas(String.valueOf(get(SessionPositions.REPLICAS)));
    needsSnapshot = LEVELS.indexOf(get(ISOLATION)) >= FIRST_SNAPSHOT_LEVEL;
    dialect = "postgres".equals(get(DIALECT)) ? Dialect.POSTGRES : Dialect.SQLITE;
    timeZone = String.valueOf(get(TIME_ZONE));
    searchPath = String.valueOf(get("search_path"));
    hasIsoIntervals =
        dialect == Dialect.POSTGRES && "iso_8601".equalsIgnoreCase(get(INTERVAL_STYLE));
  }

  private static String normalize(String name, String value) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case STATEMENT_TIMEOUT, LOCK_TIMEOUT -> {
        parseDuration(value);
        yield value;
      }
      case DIALECT -> {
        String dialect = value.toLowerCase(Locale.ROOT);
        if (!dialect.equals("postgres") && !dialect.equals("sqlite")) {
          throw invalid(name, value, "Available values: postgres, sqlite.");
        }
        yield dialect;
      }

      case SessionPositions.REPLICAS -> {
        try {
          Positions.parseReplicas(value);
        } catch (IllegalArgumentException _) {
          throw invalid(name, value, "Available values: a number of other nodes, or all.");
        }
        yield value;
      }
      case "datestyle" -> value.toUpperCase(Locale.ROOT).contains("ISO") ? "ISO, MDY" : value;
      case READ_ONLY, DEFAULT + READ_ONLY ->
          switch (value.toLowerCase(Locale.ROOT)) {
            case "on", "true", "t", "yes", "y", "1" -> "on";
            case "off", "false", "f", "no", "n", "0" -> "off";
            default -> throw invalid(name, value, "Available values: on, off.");
          };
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

  private static PgException invalid(String name, String value, String hint) {
    return new PgException(
            SqlStates.BAD_PARAMETER,
            "invalid value for parameter \"" + name + "\": \"" + value + '"')
        .withHint(hint);
  }

  void resetAll() {
    saveSessionValues();
    sessionValues.clear();
    localValues.clear();
    updateDerivedFields();
  }

  /// Discards the transaction-local values. If the transaction did not commit, also reverts the
  /// session values that it set.
  void endTransaction(boolean isCommitted) {
    boolean mustRevert = savedSessionValues != null && !isCommitted;
    if (savedSessionValues != null && mustRevert) {
      sessionValues.clear();
      sessionValues.putAll(savedSessionValues);
    }
    savedSessionValues = null;
    if (mustRevert || !localValues.isEmpty()) {
      localValues.clear();
      updateDerivedFields();
    }
  }

  /// Returns whether messages of this severity pass `client_min_messages`.
  boolean shouldSend(String severity) {
    String minSeverity = String.valueOf(get("client_min_messages")).toUpperCase(Locale.ROOT);
    return !minSeverity.equals("ERROR")
        && (!minSeverity.equals("WARNING") || severity.equals(minSeverity));
  }

  Dialect dialect() {
    return dialect;
  }

  /// Returns the time zone in which values are read and written. The `sqlite` dialect uses UTC.
  String timeZone() {
    return dialect == Dialect.POSTGRES ? timeZone : "UTC";
  }

  String searchPath() {
    return searchPath;
  }

  /// Returns whether intervals are written as ISO 8601 durations.
  boolean hasIsoIntervals() {
    return hasIsoIntervals;
  }

  void onSetAfter(Consumer<String> wait) {
    awaitPositions = wait;
  }

  void setPosition(Position lastWrite) {
    position = lastWrite;
  }

  /// See [SessionPositions#REPLICAS].
  int replicas() {
    return replicas;
  }

  /// Returns the statement timeout; zero means no limit.
  Duration statementTimeout() {
    return statementTimeout;
  }

  /// Returns how long a statement waits for a row lock; zero for no limit.
  Duration lockTimeout() {
    return parseDuration(Objects.requireNonNullElse(get(LOCK_TIMEOUT), "0"));
  }

  /// Returns whether the transaction is read-only.
  boolean isReadOnly() {
    return isReadOnly;
  }

  /// Returns whether all statements of the transaction must see the same snapshot.
  boolean needsSnapshot() {
    return needsSnapshot;
  }

  private static Duration parseDuration(String value) {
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
