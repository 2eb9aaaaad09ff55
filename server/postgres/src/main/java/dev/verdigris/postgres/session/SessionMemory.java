package dev.verdigris.postgres.session;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.wire.MessageReader;
import dev.verdigris.store.HeapReservation;
import dev.verdigris.store.StatementRegistry;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts what a session holds outside a running statement against the node's memory budget: its
/// current message, prepared statements, portals, and the steps of its open transaction. Confined to
/// its session.
///
/// Messages reserve their memory in advance. The rest is counted after each statement, and a session
/// that has exceeded the budget can then only finish or release what it has.
final class SessionMemory implements MessageReader.Admission, AutoCloseable {
  private static final String OUT_OF_MEMORY = "53200";

  /// SQL text is copied as a message, a string, a token, a translation and its UTF-8 form.
  private static final int SQL_BYTES_PER_BYTE = 5;

  private static final int PARAMETER_BYTES_PER_BYTE = 3;

  /// The tokens and syntax tree nodes for one element of a list, such as a value in `VALUES`.
  private static final int SQL_BYTES_PER_COMMA = 600;

  /// Shorter SQL is not scanned.
  private static final int SMALL_SQL_CHARS = 8 << 10;

  private final HeapReservation reservation;
  private long messageBytes;
  private long retainedBytes;
  private int preparedCount;
  private long preparedBytes;

  SessionMemory(StatementRegistry registry) {
    this.reservation = new HeapReservation(registry);
  }

  @Override
  public @Nullable String admit(char kind, int length) {
    int factor =
        switch (kind) {
          case 'Q', 'P' -> SQL_BYTES_PER_BYTE;
          case 'B' -> PARAMETER_BYTES_PER_BYTE;
          default -> 1;
        };
    return tryReserveForMessage((long) factor * length)
        ? null
        : reservation.describeShortage(
            "a message of " + length + " bytes", "send less data at once");
  }

  /// Reserves the memory for parsing the current message's SQL.
  void reserveForParsing(String sql) {
    if (sql.length() >= SMALL_SQL_CHARS
        && !tryReserveForMessage(messageBytes + SQL_BYTES_PER_COMMA * countUnquotedCommas(sql))) {
      throw new PgException(
          OUT_OF_MEMORY,
          reservation.describeShortage("the SQL text", "send fewer rows at once or use COPY"));
    }
  }

  private static long countUnquotedCommas(String sql) {
    long count = 0;
    boolean isQuoted = false;
    for (int i = 0; i < sql.length(); i++) {
      char each = sql.charAt(i);
      isQuoted ^= each == '\'';
      count += each == ',' && !isQuoted ? 1 : 0;
    }
    return count;
  }

  private boolean tryReserveForMessage(long bytes) {
    boolean fits = reservation.tryResize(retainedBytes + bytes);
    messageBytes = fits ? bytes : messageBytes;
    return fits;
  }

  /// Releases the memory of the current message at the next [#update].
  void endMessage() {
    messageBytes = 0;
  }

  /// Counts what the session holds now.
  void update(Map<String, Prepared> prepared, Collection<Portal> portals, long transactionBytes) {
    Prepared unnamed = prepared.get("");
    int named = prepared.size() - (unnamed == null ? 0 : 1);
    if (named
        != preparedCount) { // A named statement is never replaced without being removed first.
      preparedCount = named;
      preparedBytes =
          prepared.entrySet().stream()
              .filter(each -> !each.getKey().isEmpty())
              .mapToLong(each -> each.getValue().retainedBytes())
              .sum();
    }
    retainedBytes =
        preparedBytes + (unnamed == null ? 0 : unnamed.retainedBytes()) + transactionBytes;
    for (Portal portal : portals) {
      retainedBytes += portal.retainedBytes();
    }
    reservation.resize(Math.max(retainedBytes, messageBytes));
  }

  /// Returns how large a result the session may buffer.
  long availableBytes() {
    return reservation.availableBytes();
  }

  /// Rejects a command that could retain more memory while the session exceeds the budget.
  void requireCapacity(@Nullable PostgresCommand command) {
    boolean releases =
        switch (command) {
          case PostgresCommand.Commit _,
              PostgresCommand.Rollback _,
              PostgresCommand.RollbackTo _,
              PostgresCommand.CloseCursor _,
              PostgresCommand.Deallocate _,
              PostgresCommand.Discard _ ->
              true;
          case null, default -> false;
        };
    if (!releases && reservation.availableBytes() < 0) {
      throw new PgException(
          OUT_OF_MEMORY,
          reservation.describeShortage(
              "this session", "close cursors, deallocate statements or end the transaction"));
    }
  }

  @Override
  public void close() {
    reservation.resize(0);
  }
}
