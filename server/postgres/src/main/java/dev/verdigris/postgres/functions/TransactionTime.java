package dev.verdigris.postgres.functions;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// The start time of the transaction whose statement the current thread runs, which `now()` returns.
public final class TransactionTime {
  private static final ThreadLocal<@Nullable Instant> START = new ThreadLocal<>();

  private TransactionTime() {}

  /// Sets the time for the statements that this thread runs next.
  public static void set(Instant start) {
    START.set(start);
  }

  /// Returns the time in UTC, or the current time if this thread has run no transaction.
  static LocalDateTime current() {
    Instant start = START.get();
    return LocalDateTime.ofInstant(
        (start == null ? Instant.now() : start).truncatedTo(ChronoUnit.MICROS), ZoneOffset.UTC);
  }
}
