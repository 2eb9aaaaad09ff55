package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.parser.PostgresScript;
import org.jspecify.annotations.Nullable;

/// The options of `CREATE SEQUENCE`, `ALTER SEQUENCE` and identity columns. Options that generated
/// keys cannot satisfy are rejected.
final class SequenceOptions {
  /// The largest increment whose product with a 53-bit generated key fits in `bigint`.
  private static final int INCREMENT_MAX = 1024;

  private static final int KEY_BITS = 53;

  /// Below all 64-bit keys that are generated after the first days of 2026.
  private static final long INT64_KEY_MIN = 1_000_000_000_000L;

  /// Null if unspecified.
  @Nullable Long increment;

  /// Whether values must fit in 32 bits; null if unspecified.
  @Nullable Boolean isNarrow;

  /// The value of `RESTART`; null if there is no such option.
  @Nullable Long restart;

  /// The `table.column` of `OWNED BY`; null if there is none.
  @Nullable String owner;

  /// The value of an identity column's `SEQUENCE NAME`; null if unspecified.
  @Nullable String name;

  private long minimum = 1;
  private long maximum = Long.MAX_VALUE;

  private SequenceOptions() {}

  /// Parses the options of `GENERATED … AS IDENTITY (…)`.
  static SequenceOptions ofIdentity(String clause) {
    var script = new PostgresScript(clause);
    while (!script.atEnd() && !script.accept("(")) {
      script.skip(1);
    }
    return read(script);
  }

  /// Parses options up to the end of the statement or a closing parenthesis.
  static SequenceOptions read(PostgresScript script) {
    var options = new SequenceOptions();
    while (!script.atEnd() && !script.is(")")) {
      options.readOption(script);
    }
    return options;
  }

  private void readOption(PostgresScript script) {
    script.accept("SET");
    if (script.accept("INCREMENT")) {
      script.accept("BY");
      increment = number(script);
    } else if (script.accept("START") || script.accept("MINVALUE")) {
      script.accept("WITH");
      minimum = Math.max(minimum, number(script));
    } else if (script.accept("RESTART")) {
      restart = script.accept("WITH") || script.isNumber() ? number(script) : 1;
    } else if (script.accept("MAXVALUE")) {
      maximum = number(script);
    } else if (script.accept("AS")) {
      readType(script.name());
    } else if (script.accept("OWNED", "BY")) {
      owner = script.accept("NONE") ? null : column(script);
    } else if (script.accept("SEQUENCE", "NAME")) {
      name = script.qualifiedName();
    } else if (script.accept("CACHE") || script.accept("NO")) {
      script.value();
    } else if (!script.accept("LOGGED") && !script.accept("UNLOGGED")) {
      script.expect("CYCLE");
    }
  }

  private void readType(String type) {
    isNarrow =
        switch (type) {
          case "bigint", "int8" -> false;
          case "integer", "int", "int4", "smallint", "int2" -> true;

          default ->
              throw new UnsupportedSqlException(
                  "22023", "sequence type must be smallint, integer, or bigint");
        };
  }

  private static String column(PostgresScript script) {
    String name = script.qualifiedName();
    return script.accept(".") ? name + '.' + script.name() : name;
  }

  private static long number(PostgresScript script) {
    String value = script.value();
    try {
      return Long.parseLong(value);
    } catch (NumberFormatException _) {
      throw new UnsupportedSqlException("22003", "value " + value + " is not a bigint");
    }
  }

  /// Returns whether a new sequence with these options has 32-bit values.
  boolean needsNarrowValues() {
    return Boolean.TRUE.equals(isNarrow) || maximum == Integer.MAX_VALUE;
  }

  /// Rejects the options unless every value that any node generates satisfies them.
  void requireSatisfiable(boolean hasNarrowValues, long step) {
    long stepMax = hasNarrowValues ? 1 : INCREMENT_MAX;
    if (step < 1 || step > stepMax) {
      throw new UnsupportedSqlException(
          "INCREMENT BY %d is not supported; use 1, or at most %d for a bigint sequence"
              .formatted(step, INCREMENT_MAX));
    }
    long lowest = hasNarrowValues ? GeneratedDefault.INT32_KEY_MIN : INT64_KEY_MIN;
    if (minimum > lowest) {
      throw new UnsupportedSqlException(
          "a sequence of this type cannot start at %d, because nodes share no counter; use at most %d"
              .formatted(minimum, lowest));
    }
    if (maximum < (hasNarrowValues ? Integer.MAX_VALUE : (step << KEY_BITS) - 1)) {
      throw new UnsupportedSqlException(
          "MAXVALUE %d is not supported, because each node uses its own range; use NO MAXVALUE"
              .formatted(maximum));
    }
  }

  /// Like [#requireSatisfiable], for the sequence of a column.
  void requireSatisfiableByColumn(boolean hasNarrowValues) {
    if (increment != null && increment != 1) {
      throw new UnsupportedSqlException(
          "INCREMENT BY " + increment + " is not supported for the sequence of a column; use 1");
    }
    requireSatisfiable(hasNarrowValues, 1);
  }
}
