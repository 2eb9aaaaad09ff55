package dev.verdigris.http.statement;

import dev.verdigris.http.message.ApiError;
import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.ErrorFormat;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TablePolicy;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Thrown when a client's SQL fails. Carries the HTTP status and the error message. The request has
/// changed nothing.
///
/// This is the only mapping from SQL errors to HTTP status codes. Transactions and queries use
/// different codes only where Corrosion's clients expect that.
public final class SqlFailureException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The category of the failure.
  public enum Kind {
    /// The SQL does not compile or fails during execution.
    SQL(500, 400),
    /// The route does not allow this kind of statement.
    NOT_ALLOWED(400, 400),
    /// The client's role or grants do not allow the statement.
    FORBIDDEN(403, 403),
    /// The parameter values do not match the statement.
    PARAMETERS(500, 500),
    /// The deadline expired, or the client disconnected, during execution.
    INTERRUPTED(500, 500),
    /// The deadline expired before execution started.
    QUEUE_TIMEOUT(503, 503),
    /// The node is overloaded. A retry may succeed.
    BUSY(503, 503),
    /// The node is shutting down or has failed.
    CLOSED(503, 503),
    /// A value or row exceeds the size that can be stored or sent.
    TOO_LARGE(413, 413),
    /// The disk is full. Clients may retry later, and reads still work.
    DISK_FULL(507, 507),
    /// The disk is read-only or reports errors.
    DISK(503, 503),
    /// The database is unusable, or an internal error occurred.
    INTERNAL(500, 500);

    public final int transactionStatus;
    public final int queryStatus;

    Kind(int transactionStatus, int queryStatus) {
      this.transactionStatus = transactionStatus;
      this.queryStatus = queryStatus;
    }
  }

  /// Matches errors about reserved names. Such a name is either a read-only view for Corrosion
  /// compatibility or does not exist. SQLite reports these errors before it calls the authorizer.
  private static final Pattern RESERVED_NAME_ERROR =
      Pattern.compile("(no such table: |cannot modify )(__corro_|crsql_).*", Pattern.DOTALL);

  /// The start of SQLite's error for `VACUUM`, which it reports without calling the authorizer.
  private static final String VACUUM = "cannot VACUUM";

  /// Longer tokens and statements are truncated in error messages.
  private static final int QUOTED_CHARS_MAX = 64 * 1024;

  /// The length of the excerpt that identifies a statement.
  private static final int EXCERPT_CHARS_MAX = 80;

  private final Kind kind;
  private final String location;
  private final String statement;
  private final @Nullable Integer statementIndex;

  private SqlFailureException(Kind kind, String message, @Nullable Throwable cause) {
    this(kind, message, "", cause);
  }

  /// @param location the position in the SQL, formatted as Corrosion appends it to the message;
  ///     empty if unknown
  private SqlFailureException(
      Kind kind, String message, String location, @Nullable Throwable cause) {
    this(kind, message, location, "", null, cause);
  }

  /// @param statement a message suffix that identifies the failed statement; empty if the request
  ///     had only one
  private SqlFailureException(
      Kind kind,
      String message,
      String location,
      String statement,
      @Nullable Integer statementIndex,
      @Nullable Throwable cause) {
    super(message, cause, false, false);
    this.kind = kind;
    this.location = location;
    this.statement = statement;
    this.statementIndex = statementIndex;
  }

  /// Returns this failure with the statement identified, if the request had several statements and
  /// the failure was caused by this one.
  public SqlFailureException inStatement(int index, List<SqlStatement> statements) {
    boolean isCausedByStatement =
        switch (kind) {
          case SQL, NOT_ALLOWED, PARAMETERS, TOO_LARGE -> true;
          case FORBIDDEN, INTERRUPTED, QUEUE_TIMEOUT, BUSY, CLOSED, DISK_FULL, DISK, INTERNAL ->
              false;
        };
    if (!isCausedByStatement) {
      return this;
    }
    if (statements.size() == 1) {
      return new SqlFailureException(kind, plainMessage(), location, "", index, getCause());
    }
    String sql = statements.get(index).sql().strip().replaceAll("\\s+", " ");
    return new SqlFailureException(
        kind,
        plainMessage(),
        location,
        ", in statement "
            + (index + 1)
            + " of "
            + statements.size()
            + ": "
            + (sql.length() <= EXCERPT_CHARS_MAX ? sql : sql.substring(0, EXCERPT_CHARS_MAX) + "…"),
        index,
        getCause());
  }

  /// Returns the error text for the response to a query.
  public String queryMessage(ErrorFormat format) {
    return switch (format) {
      case CORROSION -> message();
      case PLAIN, STRUCTURED -> plainMessage();
    };
  }

  /// Returns the error text for the response to a transaction.
  public String transactionMessage(ErrorFormat format) {
    return switch (format) {
      case CORROSION -> "rusqlite: " + message() + " (actor_id: None, version: None)";
      case PLAIN, STRUCTURED -> messageWithStatement();
    };
  }

  /// Returns the rejection of a query or subscription that has sent nothing yet.
  public HttpStatusException toQueryRejection(ErrorFormat format, Deadline deadline) {
    return HttpStatusException.json(kind.queryStatus, queryMessage(format), toApiError(deadline));
  }

  /// Returns the last line of a result that has already begun.
  public byte[] toQueryLine(ErrorFormat format, Deadline deadline) {
    ErrorCode code = code(deadline);
    String message = format == ErrorFormat.STRUCTURED ? explain(code) : queryMessage(format);
    return new ApiError(code, message).toLine(format);
  }

  /// @param deadline that of the request, which distinguishes a timeout from a cancellation
  public ApiError toApiError(Deadline deadline) {
    ErrorCode code = code(deadline);
    return new ApiError(code.status, code, explain(code), statementIndex, null, null);
  }

  /// Adds the cause of a timeout, which SQLite reports only as "interrupted".
  private String explain(ErrorCode code) {
    return code == ErrorCode.TIMEOUT && kind == Kind.INTERRUPTED
        ? plainMessage() + ": the request's timeout has passed; raise it, or make the SQL faster"
        : plainMessage();
  }

  private ErrorCode code(Deadline deadline) {
    return switch (kind) {
      case SQL ->
          getCause() instanceof SqliteException failure && failure.isConstraint()
              ? constraintCode(failure)
              : ErrorCode.INVALID_SQL;
      case NOT_ALLOWED ->
          plainMessage().startsWith(LocalSession.NOT_REPLICATED)
              ? ErrorCode.NOT_REPLICATED
              : ErrorCode.INVALID_SQL;
      case FORBIDDEN -> ErrorCode.FORBIDDEN;
      case PARAMETERS -> ErrorCode.INVALID_REQUEST;
      case INTERRUPTED, QUEUE_TIMEOUT ->
          deadline.remainingNanos(1) <= 0 ? ErrorCode.TIMEOUT : ErrorCode.CANCELLED;
      case BUSY, CLOSED, DISK -> ErrorCode.UNAVAILABLE;
      case TOO_LARGE -> ErrorCode.TOO_LARGE;
      case DISK_FULL -> ErrorCode.DISK_FULL;
      case INTERNAL -> ErrorCode.INTERNAL;
    };
  }

  /// Goes by the message, because triggers enforce some constraints and have one result code for all.
  private static ErrorCode constraintCode(SqliteException failure) {
    String message = failure.message();
    return switch (message.substring(0, Math.max(0, message.indexOf(" constraint failed")))) {
      case "UNIQUE" -> ErrorCode.UNIQUE_VIOLATION;
      case "FOREIGN KEY" -> ErrorCode.FOREIGN_KEY_VIOLATION;
      case "NOT NULL" -> ErrorCode.NOT_NULL_VIOLATION;
      case "CHECK" -> ErrorCode.CHECK_VIOLATION;
      default -> ErrorCode.CONSTRAINT_VIOLATION;
    };
  }

  public Kind kind() {
    return kind;
  }

  /// Returns the message, followed by the position in the SQL if it is known.
  String message() {
    return plainMessage() + location;
  }

  /// Returns the message, followed by the failed statement if there were several.
  String messageWithStatement() {
    return plainMessage() + statement;
  }

  String plainMessage() {
    return String.valueOf(getMessage());
  }

  public static SqlFailureException notAllowed(String message) {
    return new SqlFailureException(Kind.NOT_ALLOWED, message, null);
  }

  static SqlFailureException parameters(String message) {
    return new SqlFailureException(Kind.PARAMETERS, message, null);
  }

  /// @param message must state the required role
  public static SqlFailureException forbidden(String message) {
    return new SqlFailureException(Kind.FORBIDDEN, message, null);
  }

  /// Creates a failure for a statement that cannot be completed as requested.
  public static SqlFailureException executionFailed(String message) {
    return new SqlFailureException(Kind.SQL, message, null);
  }

  /// Creates a failure for a statement that the node has stopped.
  public static SqlFailureException interrupted(String reason) {
    return new SqlFailureException(Kind.INTERRUPTED, "interrupted: " + reason, null);
  }

  /// Creates a failure for a result that is too large to send.
  public static SqlFailureException tooLarge(String message) {
    return new SqlFailureException(Kind.TOO_LARGE, message, null);
  }

  /// Creates a failure for a temporary lack of resources.
  public static SqlFailureException busy(String message) {
    return new SqlFailureException(Kind.BUSY, message, null);
  }

  /// Creates a failure for a bug. The details are in the log.
  public static SqlFailureException internal() {
    return new SqlFailureException(Kind.INTERNAL, "internal error", null);
  }

  /// @param sql the SQL text that was compiled
  /// @param denial the authorizer's reason, if it denied the statement
  public static SqlFailureException of(
      SqliteException failure, String sql, @Nullable String denial) {
    String message = truncate(failure.message()); // The message may quote a token of any length.
    if (failure.isDenied()) {
      String reason = denial == null ? message : denial;
      return new SqlFailureException(
          TablePolicy.isMissingGrant(reason) ? Kind.FORBIDDEN : Kind.NOT_ALLOWED, reason, failure);
    }
    if (TablePolicy.isMissingGrant(message)) {
      return new SqlFailureException(Kind.FORBIDDEN, message, failure);
    }
    if (RESERVED_NAME_ERROR.matcher(message).matches()) {
      return new SqlFailureException(Kind.NOT_ALLOWED, message, failure);
    }
    if (failure.isInterrupted()) {
      return new SqlFailureException(Kind.INTERRUPTED, message, failure);
    }
    if (message.startsWith(VACUUM)) {
      return new SqlFailureException(
          Kind.NOT_ALLOWED,
          "VACUUM is not allowed for clients: free pages are reused automatically. To shrink the"
              + " file, run `verdigris db vacuum` on the node's host",
          failure);
    }
    if (failure.code() == ResultCode.TOOBIG) {
      return new SqlFailureException(
          Kind.TOO_LARGE,
          message
              + ": a stored row can be at most "
              + (LocalSession.ROW_BYTES_MAX >> 20)
              + " MiB in total, because it must fit in one replication message, or 3 MiB if a"
              + " member has a memory limit below 384 MiB",
          failure);
    }
    if (failure.isDiskError()) {
      boolean full = failure.code() == ResultCode.FULL;
      return new SqlFailureException(
          full ? Kind.DISK_FULL : Kind.DISK,
          message
              + ": nothing was changed; the node recovers automatically once its disk is writable",
          failure);
    }
    if (failure.isFatal()) {
      return new SqlFailureException(Kind.INTERNAL, message, failure);
    }
    if (failure.isBusy()) {
      return new SqlFailureException(Kind.BUSY, message, failure);
    }
    String location =
        failure.offset() == SqliteException.NO_OFFSET
            ? ""
            : " in " + truncate(sql) + " at offset " + failure.offset();
    return new SqlFailureException(Kind.SQL, message, location, failure);
  }

  /// Like [#of(SqliteException, String, String)], but for a read-only statement.
  public static SqlFailureException ofQuery(
      SqliteException failure, String sql, @Nullable String denial) {
    return failure.code() == ResultCode.TOOBIG
        ? new SqlFailureException(
            Kind.TOO_LARGE,
            failure.message()
                + ": a value that a query reads or computes can be at most "
                + (QuerySession.VALUE_BYTES_MAX >> 20)
                + " MiB on this node",
            failure)
        : of(failure, sql, denial);
  }

  private static String truncate(String text) {
    return text.length() <= QUOTED_CHARS_MAX ? text : text.substring(0, QUOTED_CHARS_MAX) + "…";
  }

  public static SqlFailureException of(StoreException failure) {
    Kind kind =
        switch (failure.reason()) {
          case BUSY -> Kind.BUSY;
          case SNAPSHOT_TOO_OLD -> Kind.INTERRUPTED;
          case DEADLINE -> Kind.QUEUE_TIMEOUT;
          case CLOSED -> Kind.CLOSED;
        };
    return new SqlFailureException(kind, String.valueOf(failure.getMessage()), failure);
  }
}
