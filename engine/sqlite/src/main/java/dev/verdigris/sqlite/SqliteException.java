package dev.verdigris.sqlite;

import org.jspecify.annotations.Nullable;

/// SQLite refused or failed; the message is SQLite's own, and names a blank that is none.
///
/// What the failed statement had done is undone. The surrounding transaction stands unless SQLite
/// had to end it, which [Connection#inTransaction] tells.
public final class SqliteException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The offset of an error that has no place in the SQL.
  public static final int NO_OFFSET = -1;

  private final int extendedCode;
  private final int offset;

  SqliteException(int extendedCode, String message, int offset, @Nullable Throwable cause) {
    super(message + strangeBlank(message), cause);
    this.extendedCode = extendedCode;
    this.offset = offset;
  }

  /// What [#isDenied] without SQLite having been asked.
  ///
  /// @param cause null if the reason says all
  public static SqliteException denied(String reason, @Nullable Throwable cause) {
    return new SqliteException(ResultCode.AUTH, reason, NO_OFFSET, cause);
  }

  /// SQLite's message may show SQL that looks right.
  private static String strangeBlank(String message) {
    boolean showsSql =
        message.startsWith("near ")
            || message.startsWith("no such ")
            || message.contains(" has no column named ");
    String advice = showsSql ? UnicodeSpaceHint.advice(message) : "";
    return advice.isEmpty() ? "" : ": " + advice;
  }

  /// The primary code, one of [ResultCode].
  public int code() {
    return extendedCode & 0xFF;
  }

  /// The extended code: its low eight bits are [#code], the rest says more or is zero.
  public int extendedCode() {
    return extendedCode;
  }

  /// Where in the SQL the error was found, in bytes of its UTF-8 form, or [#NO_OFFSET].
  public int offset() {
    return offset;
  }

  /// The given message or [Throwable#getMessage], never null.
  public String message() {
    return String.valueOf(getMessage());
  }

  /// A row broke a constraint of the schema, or a trigger raised an error.
  public boolean isConstraint() {
    return code() == ResultCode.CONSTRAINT;
  }

  /// Another row has values that no two rows may have, outside the primary key.
  public boolean isOfUnique() {
    return extendedCode == ResultCode.CONSTRAINT_UNIQUE;
  }

  /// A row broke a `CHECK`.
  public boolean isOfCheck() {
    return extendedCode == ResultCode.CONSTRAINT_CHECK;
  }

  /// Another connection holds a lock that we waited for as long as [Connection#busyTimeout] says;
  /// trying again later may work.
  public boolean isBusy() {
    return code() == ResultCode.BUSY || code() == ResultCode.LOCKED;
  }

  /// [Connection#interrupt] or [Connection#stopWhen] ended the statement.
  public boolean isInterrupted() {
    return code() == ResultCode.INTERRUPT;
  }

  /// An authorizer refused the statement.
  public boolean isDenied() {
    return code() == ResultCode.AUTH;
  }

  /// The disk is full, is read-only or fails. Nothing was changed, and what was tried may succeed
  /// once the disk is well again.
  ///
  /// A [failed sync][#isFailedSync] is not among these.
  public boolean isOfDisk() {
    return switch (code()) {
      case ResultCode.FULL, ResultCode.READONLY, ResultCode.CANTOPEN, ResultCode.PERM -> true;
      case ResultCode.IOERR -> !isFailedSync();
      default -> false;
    };
  }

  /// The disk refused to make durable what it had taken. What it has lost of earlier commits is
  /// unknown, and trying again would succeed without writing it.
  public boolean isFailedSync() {
    return extendedCode == ResultCode.IOERR_FSYNC || extendedCode == ResultCode.IOERR_DIR_FSYNC;
  }

  /// The database or what it is stored on is unfit: trying again will fail until someone acts.
  /// Those that are [#isOfDisk] included.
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
