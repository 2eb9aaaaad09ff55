package dev.verdigris.postgres.error;

import dev.verdigris.postgres.copy.CopyException;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.typesystem.MissingFunctions;
import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.SerializationFailureException;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TablePolicy;
import dev.verdigris.store.TransactionRolledBackException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Maps failures to PostgreSQL's SQLSTATE codes. SQLite's messages are passed on unchanged.
///
/// Sources: postgresql.org/docs/current/errcodes-appendix.html; sqlite.org/rescode.html.
public final class SqlStates {
  public static final String PROTOCOL_VIOLATION = "08P01";
  public static final String NOT_SUPPORTED = "0A000";
  public static final String BAD_PARAMETER = "22023";
  public static final String INVALID_AUTHORIZATION = "28000";
  public static final String SYNTAX_ERROR = "42601";
  public static final String CANCELED = "57014";
  public static final String SHUTDOWN = "57P01";
  public static final String READ_ONLY = "25006";
  public static final String FAILED_TRANSACTION = "25P02";
  public static final String NO_PERMISSION = "42501";
  static final String SERIALIZATION = "40001";
  public static final String LOCK_NOT_AVAILABLE = "55P03";
  public static final String TOO_LARGE = "54000";
  public static final String INTERNAL = "XX000";

  private static final String NO_FUNCTION = "no such function: ";

  private static final int CONSTRAINT_CHECK = ResultCode.CONSTRAINT | 1 << 8;
  private static final int CONSTRAINT_FOREIGN_KEY = ResultCode.CONSTRAINT | 3 << 8;
  private static final int CONSTRAINT_NOT_NULL = ResultCode.CONSTRAINT | 5 << 8;
  private static final int CONSTRAINT_PRIMARY_KEY = ResultCode.CONSTRAINT | 6 << 8;
  private static final int CONSTRAINT_TRIGGER = ResultCode.CONSTRAINT | 7 << 8;
  private static final int CONSTRAINT_UNIQUE = ResultCode.CONSTRAINT | 8 << 8;
  private static final int CONSTRAINT_ROW_ID = ResultCode.CONSTRAINT | 10 << 8;
  private static final int CONSTRAINT_DATA_TYPE = ResultCode.CONSTRAINT | 12 << 8;

  /// Derives the SQLSTATE from the message of an error that has only SQLite's generic result code.
  private record MessageRule(Pattern message, String sqlState) {
    static MessageRule of(String regex, String sqlState) {
      return new MessageRule(Pattern.compile(regex, Pattern.DOTALL), sqlState);
    }
  }

  private static final List<MessageRule> MESSAGE_RULES =
      List.of(
          MessageRule.of(
              "near \".*|incomplete input.*|unrecognized token.*|.*syntax error.*", SYNTAX_ERROR),
          MessageRule.of("no such (table|view).*", "42P01"),
          MessageRule.of("no such column.*|table .* has no column named.*", "42703"),
          MessageRule.of("ambiguous column name.*", "42702"),
          MessageRule.of("no such function.*|wrong number of arguments.*", "42883"),
          MessageRule.of("no such (index|trigger|collation).*", "42704"),
          MessageRule.of("(table|view|index|trigger).* already .*|there is already .*", "42P07"),
          MessageRule.of("(error in table .* after rename: )?duplicate column name.*", "42701"),
          MessageRule.of("no such constraint.*", "42704"),
          MessageRule.of("table .* has more than one primary key.*", "42P16"),
          MessageRule.of("misuse of (aggregate|window).*", "42803"),
          MessageRule.of("integer overflow.*", "22003"),
          MessageRule.of("invalid regular expression.*", "2201B"),
          MessageRule.of("the regular expression takes too long.*", "54001"),
          MessageRule.of("malformed (JSON|array literal).*", "22P02"),
          MessageRule.of(
              "the (resulting string would be longer|series has more) than .*", TOO_LARGE),
          MessageRule.of("invalid value \".*\" for \".*", "22007"),
          MessageRule.of("timestamp out of range.*", "22008"),
          MessageRule.of(
              "\\d+ values for \\d+ columns.*|table .* has \\d+ columns but .*", SYNTAX_ERROR),
          MessageRule.of("this node has used all of its 32-bit keys.*", "2200H"),
          MessageRule.of("setval: value .* is out of bounds.*", "22003"),
          MessageRule.of("cannot advance the sequence to .*", NOT_SUPPORTED),
          MessageRule.of("cannot (UPDATE|INSERT into) generated column .*", "428C9"),
          MessageRule.of("no such savepoint.*", "3B001"),
          MessageRule.of("interrupted: another session holds.*", CANCELED),
          MessageRule.of("(lastval|currval of sequence .*) is not yet defined.*", "55000"),
          MessageRule.of("(ON CONFLICT clause does not match|foreign key mismatch).*", "42P10"));

  /// The errors with which SQLite rejects valid PostgreSQL, and the messages that replace them.
  private static final Map<Pattern, String> ADVICE =
      Map.of(
          Pattern.compile("row value misused"),
          "a row is supported only in a comparison; list its values instead",
          Pattern.compile("HAVING clause on a non-aggregate query"),
          "HAVING is not supported without GROUP BY or an aggregate; use WHERE",
          Pattern.compile("cannot modify (.*) because it is a view"),
          "cannot modify $1 because it is a view; write to its table instead",
          Pattern.compile("cannot drop PRIMARY KEY column: (.*)"),
          "cannot drop PRIMARY KEY column: $1; copy the rows to a table with another key",
          Pattern.compile("Cannot add a REFERENCES column with non-NULL default value"),
          "$0; add the column first, and then the foreign key",
          Pattern.compile("cannot drop UNIQUE column: (.*)"),
          "cannot drop UNIQUE column: $1; drop its constraint first",
          Pattern.compile("error in (?:index|table) .* after drop column: .*"),
          "$0; first drop the index, constraint or generated column that uses the column");

  private SqlStates() {}

  /// @param denialReason why the authorizer denied the statement, if it did
  public static PgException of(SqliteException failure, @Nullable String denialReason) {
    Throwable cause = failure.getCause();
    if (cause instanceof InvalidValueException bad) {
      return of(bad);
    }
    if (cause instanceof StackOverflowError) {
      return tooDeep();
    }
    String message = failure.message();
    if (cause instanceof SchemaException rejected) {
      return new PgException(code(rejected), rejected.problem());
    }
    if (failure.isDenied() && denialReason != null) {
      return new PgException(NO_PERMISSION, denialReason);
    }
    if (TablePolicy.isMissingGrant(message)) {
      return new PgException(NO_PERMISSION, message);
    }
    if (failure.exceedsValueBudget()) {
      return new PgException(TOO_LARGE, message);
    }
    if (failure.code() == ResultCode.TOOBIG) {
      return new PgException(
          TOO_LARGE,
          message
              + ": the values of a stored row must not exceed "
              + (LocalSession.ROW_BYTES_MAX >> 20)
              + " MiB in total (3 MiB if a member has a memory limit below 384 MiB), and one value"
              + " in a query must not exceed "
              + (QuerySession.VALUE_BYTES_MAX >> 20)
              + " MiB");
    }
    if (message.startsWith(NO_FUNCTION)
        && MissingFunctions.contains(message.substring(NO_FUNCTION.length()))) {
      return new PgException(
          NOT_SUPPORTED, MissingFunctions.message(message.substring(NO_FUNCTION.length())));
    }
    for (Map.Entry<Pattern, String> advice : ADVICE.entrySet()) {
      Matcher matcher = advice.getKey().matcher(message);
      if (matcher.matches()) {
        return new PgException(NOT_SUPPORTED, matcher.replaceFirst(advice.getValue()));
      }
    }
    String code = code(failure, message);
    // PostgreSQL's functions reject an argument with this exception.
    return new PgException(
        code.equals(INTERNAL) && cause instanceof IllegalArgumentException ? BAD_PARAMETER : code,
        message);
  }

  public static PgException tooDeep() {
    return new PgException(
        "54001",
        "stack depth limit exceeded: the statement is nested too deeply, or a string is too long"
            + " for a regular expression with a repeated group");
  }

  /// Also maps the error's offset to a position in the client's original SQL text.
  public static PgException of(SqliteException failure, @Nullable String denialReason, Run run) {
    PgException error = of(failure, denialReason);
    if (failure.offset() == SqliteException.NO_OFFSET) {
      return error;
    }
    byte[] utf8 = run.sql().getBytes(StandardCharsets.UTF_8);
    int chars =
        new String(utf8, 0, Math.min(failure.offset(), utf8.length), StandardCharsets.UTF_8)
            .length();
    int original = run.offsets().original(chars);
    return original < 0 ? error : error.withPosition(original + 1);
  }

  private static String code(SqliteException failure, String message) {
    return switch (failure.code()) {
      case ResultCode.CONSTRAINT -> constraint(failure.extendedCode());
      case ResultCode.READONLY -> READ_ONLY;
      case ResultCode.INTERRUPT -> CANCELED;
      case ResultCode.BUSY, ResultCode.LOCKED -> LOCK_NOT_AVAILABLE;
      case ResultCode.FULL -> "53100";
      case ResultCode.NOMEM -> "53200";
      case ResultCode.AUTH -> NO_PERMISSION;
      case ResultCode.CORRUPT, ResultCode.NOTADB -> "XX001";
      case ResultCode.IOERR, ResultCode.CANTOPEN -> "58030";
      case ResultCode.MISMATCH -> "42804";
      default -> fromMessage(message);
    };
  }

  /// Returns the SQLSTATE for a rejected change to the replicated schema.
  private static String code(SchemaException rejected) {
    return switch (rejected.code()) {
      case UNSUPPORTED_STATEMENT, KEY_COLLATION, KEY_REPLACED, UNIQUE_CONSTRAINT, FOREIGN_KEY ->
          NOT_SUPPORTED;
      case SYNTAX -> SYNTAX_ERROR;
      case DEFINED_TWICE, INDEX_MADE_AND_DROPPED, TABLE_DIFFERS, SPELLED_OTHERWISE -> "42P07";
      case NO_PRIMARY_KEY -> "42P16";
      case RESERVED_NAME -> "42939";
      case NAME_TOO_LONG -> "42622";
      case KEY_TOO_LONG -> "54011";
      case ROWS_DO_NOT_FIT -> constraint(rejected.constraint());
      case TRIGGER_BREAKS -> "2BP01";
      case DESTRUCTIVE, UNREADABLE -> NO_PERMISSION;
    };
  }

  private static String constraint(int extendedCode) {
    return switch (extendedCode) {
      case CONSTRAINT_UNIQUE, CONSTRAINT_PRIMARY_KEY, CONSTRAINT_ROW_ID -> "23505";
      case CONSTRAINT_NOT_NULL -> "23502";
      case CONSTRAINT_FOREIGN_KEY -> "23503";
      case CONSTRAINT_CHECK -> "23514";
      case CONSTRAINT_TRIGGER -> "P0001";
      case CONSTRAINT_DATA_TYPE -> "42804";
      default -> "23000";
    };
  }

  private static String fromMessage(String message) {
    return MESSAGE_RULES.stream()
        .filter(each -> each.message().matcher(message).matches())
        .map(MessageRule::sqlState)
        .findFirst()
        .orElse(INTERNAL);
  }

  static PgException of(MalformedSqlException malformed) {
    String state =
        malformed.code() == MalformedSqlException.Code.TOO_LARGE ? TOO_LARGE : SYNTAX_ERROR;
    return new PgException(state, malformed.message()).withPosition(malformed.offset() + 1);
  }

  public static PgException of(InvalidValueException bad) {
    return new PgException(bad.sqlState(), bad.message());
  }

  private static PgException of(StoreException failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure.reason()) {
      case BUSY -> new PgException("53300", message);
      case DEADLINE -> new PgException("55P03", message);
      case SNAPSHOT_TOO_OLD -> new PgException("72000", message);
      case CLOSED -> new PgException("57P03", message);
    };
  }

  /// @return null if the failure is unexpected, which indicates a bug
  public static @Nullable PgException of(RuntimeException failure) {
    return switch (failure) {
      case PgException error -> error;
      case SqliteException sqlite -> of(sqlite, null);
      case MalformedSqlException malformed -> of(malformed);
      case InvalidValueException bad -> of(bad);
      case CopyException copy ->
          new PgException(copy.sqlState(), copy.message()).withContext(copy.where());
      case StoreException store -> of(store);
      case SerializationFailureException changed ->
          new PgException(SERIALIZATION, String.valueOf(changed.getMessage()));
      case TransactionRolledBackException lost ->
          new PgException("40000", String.valueOf(lost.getMessage()));
      default -> null;
    };
  }
}
