package dev.verdigris.http;

import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.StoreException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Why SQL of a client did not run, with the status and the text it gets. Nothing was changed.
///
/// The one table from causes to HTTP; which status a cause has differs between the two routes only
/// as upstream's clients expect.
final class SqlFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// What went wrong.
  enum Kind {
    /// The SQL does not compile, or what it does fails.
    SQL(500, 400),
    /// The statement is of a kind the route does not run.
    NOT_ALLOWED(400, 400),
    /// Who asks may not do that.
    FORBIDDEN(403, 403),
    /// Parameters do not fit the statement.
    PARAMETERS(500, 500),
    /// The deadline passed, or the client went away, while it ran.
    INTERRUPTED(500, 500),
    /// The deadline passed while it waited.
    WAITED(503, 503),
    /// Too much is waiting; trying again later may work.
    BUSY(503, 503),
    /// The node closes, or cannot go on.
    CLOSED(503, 503),
    /// A value or a row is larger than what is stored or sent.
    TOO_LARGE(413, 413),
    /// The disk is full. Clients may try later; what is there can be read.
    DISK_FULL(507, 507),
    /// The disk is read-only or fails.
    DISK(503, 503),
    /// The database is unfit.
    UNFIT(500, 500);

    final int transactionStatus;
    final int queryStatus;

    Kind(int transactionStatus, int queryStatus) {
      this.transactionStatus = transactionStatus;
      this.queryStatus = queryStatus;
    }
  }

  /// Names with these prefixes are the node's own: views, where programs for upstream read them,
  /// or nothing. SQLite says so before it asks the authorizer.
  private static final Pattern OF_THE_NODE =
      Pattern.compile("(no such table: |cannot modify )(__corro_|crsql_).*", Pattern.DOTALL);

  /// How SQLite refuses it, without asking the authorizer before.
  private static final String VACUUM = "cannot VACUUM";

  /// Of longer words and statements, messages repeat the beginning.
  private static final int SHOWN_CHARS_MAX = 64 * 1024;

  /// Enough to recognise a statement by.
  private static final int RECOGNISED_CHARS_MAX = 80;

  private final Kind kind;
  private final String place;
  private final String statement;

  private SqlFailure(Kind kind, String message, @Nullable Throwable cause) {
    this(kind, message, "", cause);
  }

  /// @param place in the SQL, as upstream words it after the message; empty if it is not known
  private SqlFailure(Kind kind, String message, String place, @Nullable Throwable cause) {
    this(kind, message, place, "", cause);
  }

  /// @param statement which one of several, to follow the message; empty if there was but one
  private SqlFailure(
      Kind kind, String message, String place, String statement, @Nullable Throwable cause) {
    super(message, cause, false, false);
    this.kind = kind;
    this.place = place;
    this.statement = statement;
  }

  /// The same, which says of several statements at which it was, if that had to do with it.
  SqlFailure at(int index, List<SqlStatement> of) {
    boolean isOfStatement =
        switch (kind) {
          case SQL, NOT_ALLOWED, PARAMETERS, TOO_LARGE -> true;
          case FORBIDDEN, INTERRUPTED, WAITED, BUSY, CLOSED, DISK_FULL, DISK, UNFIT -> false;
        };
    if (of.size() == 1 || !isOfStatement) {
      return this;
    }
    String sql = of.get(index).sql().strip().replaceAll("\\s+", " ");
    return new SqlFailure(
        kind,
        plainMessage(),
        place,
        ", in statement "
            + (index + 1)
            + " of "
            + of.size()
            + ": "
            + (sql.length() <= RECOGNISED_CHARS_MAX
                ? sql
                : sql.substring(0, RECOGNISED_CHARS_MAX) + "…"),
        getCause());
  }

  /// Returns the error text for the response to a query.
  String queryMessage(ErrorText format) {
    return switch (format) {
      case OF_CORROSION -> message();
      case PLAIN -> plainMessage();
    };
  }

  /// Returns the error text for the response to a transaction.
  String transactionMessage(ErrorText format) {
    return switch (format) {
      case OF_CORROSION -> "rusqlite: " + message() + " (actor_id: None, version: None)";
      case PLAIN -> statedMessage();
    };
  }

  Kind kind() {
    return kind;
  }

  /// With the place in the SQL, if it is known.
  String message() {
    return plainMessage() + place;
  }

  /// With the statement, if there were several.
  String statedMessage() {
    return plainMessage() + statement;
  }

  String plainMessage() {
    return String.valueOf(getMessage());
  }

  static SqlFailure notAllowed(String message) {
    return new SqlFailure(Kind.NOT_ALLOWED, message, null);
  }

  static SqlFailure parameters(String message) {
    return new SqlFailure(Kind.PARAMETERS, message, null);
  }

  /// @param message names the role that it needs
  static SqlFailure forbidden(String message) {
    return new SqlFailure(Kind.FORBIDDEN, message, null);
  }

  /// What a statement does is not what it was sent for.
  static SqlFailure misused(String message) {
    return new SqlFailure(Kind.SQL, message, null);
  }

  /// What it gives is more than can be sent.
  static SqlFailure tooLarge(String message) {
    return new SqlFailure(Kind.TOO_LARGE, message, null);
  }

  /// There is no room now.
  static SqlFailure busy(String message) {
    return new SqlFailure(Kind.BUSY, message, null);
  }

  /// A bug; the log says more.
  static SqlFailure internal() {
    return new SqlFailure(Kind.UNFIT, "internal error", null);
  }

  /// @param sql the text that was compiled
  /// @param refusal why the store does not allow it, if it is that
  static SqlFailure of(SqliteException failure, String sql, @Nullable String refusal) {
    String message = shown(failure.message()); // it may repeat a word of any length
    if (failure.isDenied()) {
      return new SqlFailure(Kind.NOT_ALLOWED, refusal == null ? message : refusal, failure);
    }
    if (OF_THE_NODE.matcher(message).matches()) {
      return new SqlFailure(Kind.NOT_ALLOWED, message, failure);
    }
    if (failure.isInterrupted()) {
      return new SqlFailure(Kind.INTERRUPTED, message, failure);
    }
    if (message.startsWith(VACUUM)) {
      return new SqlFailure(
          Kind.NOT_ALLOWED,
          "VACUUM is not for clients: the space of what"
              + " was deleted is used again. `verdigris db vacuum` on the host of the node"
              + " gives it back to the disk",
          failure);
    }
    if (failure.code() == ResultCode.TOOBIG) {
      return new SqlFailure(
          Kind.TOO_LARGE,
          message
              + ": a row that is stored has at most "
              + (LocalSession.ROW_BYTES_MAX >> 20)
              + " MiB with all its values, since it must"
              + " fit into a message to the peers",
          failure);
    }
    if (failure.isOfDisk()) {
      boolean full = failure.code() == ResultCode.FULL;
      return new SqlFailure(
          full ? Kind.DISK_FULL : Kind.DISK,
          message
              + ": nothing was"
              + " changed; the node goes on by itself once its disk takes writes",
          failure);
    }
    if (failure.isFatal()) {
      return new SqlFailure(Kind.UNFIT, message, failure);
    }
    if (failure.isBusy()) {
      return new SqlFailure(Kind.BUSY, message, failure);
    }
    String place =
        failure.offset() == SqliteException.NO_OFFSET
            ? ""
            : " in " + shown(sql) + " at offset " + failure.offset();
    return new SqlFailure(Kind.SQL, message, place, failure);
  }

  /// As the other, of a statement that only reads.
  static SqlFailure ofQuery(SqliteException failure, String sql, @Nullable String refusal) {
    return failure.code() == ResultCode.TOOBIG
        ? new SqlFailure(
            Kind.TOO_LARGE,
            failure.message()
                + ": a value that a query reads"
                + " or makes has at most "
                + (QuerySession.VALUE_BYTES_MAX >> 20)
                + " MiB at this node",
            failure)
        : of(failure, sql, refusal);
  }

  private static String shown(String text) {
    return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "…";
  }

  static SqlFailure of(StoreException failure) {
    Kind kind =
        switch (failure.reason()) {
          case BUSY -> Kind.BUSY;
          case SNAPSHOT_TOO_OLD -> Kind.INTERRUPTED;
          case DEADLINE -> Kind.WAITED;
          case CLOSED -> Kind.CLOSED;
        };
    return new SqlFailure(kind, String.valueOf(failure.getMessage()), failure);
  }
}
