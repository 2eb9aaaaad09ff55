package dev.verdigris.sqlite;

import org.jspecify.annotations.Nullable;

/// Thrown when SQLite reports an error. The message is SQLite's own, plus a hint if the SQL
/// contains a Unicode space that SQLite does not treat as whitespace.
///
/// The failed statement's changes are rolled back. The enclosing transaction stays open unless
/// SQLite had to abort it; check [Connection#inTransaction].
public final class SqliteException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The offset of an error that has no position in the SQL.
  public static final int NO_OFFSET = -1;

  private static final int CORRUPT_VTAB = ResultCode.CORRUPT | 1 << 8;

  private final int extendedCode;
  private final int offset;

  SqliteException(int extendedCode, String message, int offset, @Nullable Throwable cause) {
    super(message + unicodeSpaceHint(message), cause);
    this.extendedCode = extendedCode;
    this.offset = offset;
  }

  /// Creates an exception for which [#isDenied] is true, for a denial that did not come from
  /// SQLite.
  ///
  /// @param cause the underlying failure, or null
  public static SqliteException denied(String reason, @Nullable Throwable cause) {
    return new SqliteException(ResultCode.AUTH, reason, NO_OFFSET, cause);
  }

  /// Creates an exception with [ResultCode#ERROR], for a statement that fails outside SQLite.
  public static SqliteException error(String message) {
    return new SqliteException(ResultCode.ERROR, message, NO_OFFSET, null);
  }

  /// Returns a hint if the message quotes SQL that looks correct but contains a Unicode space.
  private static String unicodeSpaceHint(String message) {
    boolean showsSql =
        message.startsWith("near ")
            || message.startsWith("no such ")
            || message.contains(" has no column named ");
    String advice = showsSql ? UnicodeSpaceHint.advice(message) : "";
    return advice.isEmpty() ? "" : ": " + advice;
  }

  /// Returns the primary result code, one of [ResultCode].
  public int code() {
    return extendedCode & 0xFF;
  }

  /// Returns the extended result code. Its low eight bits are [#code]; the others add detail or are
  /// zero.
  public int extendedCode() {
    return extendedCode;
  }

  /// Returns the position of the error in the SQL, in UTF-8 bytes, or [#NO_OFFSET].
  public int offset() {
    return offset;
  }

  /// Returns [Throwable#getMessage] as a non-null string.
  public String message() {
    return String.valueOf(getMessage());
  }

  /// Returns whether a row violated a constraint or a trigger raised an error.
  public boolean isConstraint() {
    return code() == ResultCode.CONSTRAINT;
  }

  /// Returns whether a `UNIQUE` constraint other than the primary key was violated.
  public boolean isUniqueViolation() {
    return extendedCode == ResultCode.CONSTRAINT_UNIQUE;
  }

  /// Returns whether a `CHECK` constraint was violated.
  public boolean isCheckViolation() {
    return extendedCode == ResultCode.CONSTRAINT_CHECK;
  }

  /// Returns whether another connection held a lock for longer than [Connection#busyTimeout]. A
  /// later retry may succeed.
  public boolean isBusy() {
    return code() == ResultCode.BUSY || code() == ResultCode.LOCKED;
  }

  /// Returns whether the statement was interrupted because a value exceeded its [ValueBudget].
  public boolean exceedsValueBudget() {
    return isInterrupted() && message().startsWith(ValueBudget.EXCEEDED);
  }

  /// Returns whether [Connection#stopWhen] aborted the statement.
  public boolean isInterrupted() {
    return code() == ResultCode.INTERRUPT;
  }

  /// Returns whether an authorizer denied the statement.
  public boolean isDenied() {
    return code() == ResultCode.AUTH;
  }

  /// Returns whether the disk is full, read-only or failing. Nothing was changed, and a retry may
  /// succeed once the disk has recovered.
  ///
  /// This excludes a [failed sync][#isFailedSync].
  public boolean isDiskError() {
    return switch (code()) {
      case ResultCode.FULL, ResultCode.READONLY, ResultCode.CANTOPEN, ResultCode.PERM -> true;
      case ResultCode.IOERR -> !isFailedSync();
      default -> false;
    };
  }

  /// Returns whether the database file is damaged. This excludes inconsistent content of a virtual
  /// table, which SQL statements can cause.
  public boolean isCorruption() {
    return code() == ResultCode.NOTADB
        || code() == ResultCode.CORRUPT && extendedCode != CORRUPT_VTAB;
  }

  /// Returns whether `fsync` failed. Earlier commits may have been lost, and a retry would report
  /// success without writing them.
  public boolean isFailedSync() {
    return extendedCode == ResultCode.IOERR_FSYNC || extendedCode == ResultCode.IOERR_DIR_FSYNC;
  }

  /// Returns whether the database or its storage is unusable, so that retries fail until an
  /// operator intervenes. This includes every [#isDiskError].
  public boolean isFatal() {
    return switch (code()) {
      case ResultCode.INTERNAL,
          ResultCode.PERM,
          ResultCode.NOMEM,
          ResultCode.READONLY,
          ResultCode.IOERR,
          ResultCode.CORRUPT,
          ResultCode.FULL,
          ResultCode.CANTOPEN,
          ResultCode.PROTOCOL,
          ResultCode.NOLFS,
          ResultCode.NOTADB ->
          true;
      default -> false;
    };
  }
}
