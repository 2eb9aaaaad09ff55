package dev.verdigris.postgres.session;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.sql.command.Dialect;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides what happens to a value of a configuration parameter whose effect the server lacks.
///
/// It is rejected if a client would rely on it for its data or its permissions. A timeout or format
/// that only goes unused causes a warning. Parameters that tune PostgreSQL, and those that an
/// application defines, are accepted silently.
final class ParameterSupport {
  private static final String ON = "on|t|true|yes|1";

  /// The parameters that change how PostgreSQL reads or writes values, with the values that the
  /// `postgres` dialect implements. It accepts only ISO dates, so their field order has no effect.
  private static final Map<String, Supported> FORMATS =
      Map.of(
          "datestyle", new Supported("(?!.*(SQL|Postgres|German)).*", "ISO"),
          "intervalstyle", new Supported("postgres|iso_8601", "postgres or iso_8601"),
          "bytea_output", new Supported("hex", "hex"),
          "extra_float_digits", new Supported("[123]", "1"),
          "array_nulls", new Supported(ON, "on"),
          "transform_null_equals", new Supported("off|f|false|no|0", "off"));

  private static final Set<String> READ_ONLY =
      Set.of(
          "server_version",
          "server_encoding",
          "integer_datetimes",
          "in_hot_standby",
          "is_superuser");

  private static final Set<String> UNUSED_TIMEOUTS =
      Set.of("idle_in_transaction_session_timeout", "idle_session_timeout", "transaction_timeout");

  private static final String OWN_PREFIX = "verdigris.";
  private static final List<String> OWN =
      List.of(
          SessionPositions.AFTER,
          Variables.DIALECT,
          SessionPositions.POSITION,
          SessionPositions.REPLICAS);

  private record Supported(String regex, String advice) {
    boolean includes(String value) {
      return matches(value, regex);
    }
  }

  private ParameterSupport() {}

  /// @param user the name with which the session has logged in
  /// @throws PgException if the value cannot have its effect
  static void require(String name, String value, Dialect dialect, String user) {
    String key = name.toLowerCase(Locale.ROOT);
    if (READ_ONLY.contains(key)) {
      throw new PgException("55P02", "parameter \"" + name + "\" cannot be changed");
    }
    if (key.startsWith(OWN_PREFIX) && !OWN.contains(key)) {
      throw new PgException("42704", "unrecognized configuration parameter \"" + name + '"')
          .withHint("Available parameters: " + String.join(", ", OWN) + ".");
    }
    String advice = adviceAgainst(key, value, dialect, user);
    if (advice != null) {
      throw new PgException(
          SqlStates.NOT_SUPPORTED, name + " \"" + value + "\" is not supported; " + advice);
    }
  }

  private static @Nullable String adviceAgainst(
      String key, String value, Dialect dialect, String user) {
    return switch (key) {
      case "role", "session_authorization" ->
          value.equals(user) || matches(value, "none") ? null : "connect as that user";
      case "session_replication_role" ->
          matches(value, "origin|local")
              ? null
              : "to turn foreign keys off, send PRAGMA foreign_keys = OFF";
      case "foreign_keys" -> "send PRAGMA foreign_keys = " + value;
      case "standard_conforming_strings" -> matches(value, ON) ? null : "set it to on";
      default -> {
        Supported format = dialect == Dialect.POSTGRES ? FORMATS.get(key) : null;
        yield format == null || format.includes(value) ? null : "set it to " + format.advice();
      }
    };
  }

  /// Returns the warning for a value that [#require] has accepted, or null if there is none.
  static @Nullable String warningFor(String name, String value, Dialect dialect) {
    String key = name.toLowerCase(Locale.ROOT);
    if (UNUSED_TIMEOUTS.contains(key) && !matches(value, "0\\s*[a-z]*")) {
      return name + " has no effect; only statement_timeout and lock_timeout are enforced";
    }
    Supported format = FORMATS.get(key);
    boolean isUnusual =
        key.equals("timezone")
            ? !matches(value, "(Etc/)?(UTC|GMT)|0")
            : format != null && !format.includes(value);
    return dialect == Dialect.SQLITE && isUnusual
        ? name + " does not affect values in the sqlite dialect; see " + Variables.DIALECT
        : null;
  }

  private static boolean matches(String value, String regex) {
    return value.strip().matches("(?i)" + regex);
  }
}
