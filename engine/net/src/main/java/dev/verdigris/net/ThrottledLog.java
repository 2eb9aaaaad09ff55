package dev.verdigris.net;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// A log that peers cannot flood: it writes at most one line per second, and an identical line at
/// most every ten minutes. Each line includes the number of lines suppressed before it.
/// Thread-safe.
final class ThrottledLog {
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

  /// The number of recent lines remembered to detect repeats. The oldest is evicted first.
  static final int LINES_MAX = 256;

  private final LongSupplier nanoTime;
  private final Consumer<String> out;
  private final LinkedHashMap<String, Long> loggedAt = new LinkedHashMap<>();
  private long nextNanos;
  private long suppressed;

  ThrottledLog() {
    this(System::nanoTime, logger());
  }

  ThrottledLog(LongSupplier nanoTime, Consumer<String> out) {
    this.nanoTime = nanoTime;
    this.out = out;
    this.nextNanos = nanoTime.getAsLong();
  }

  private static Consumer<String> logger() {
    Logger logger = System.getLogger("dev.verdigris.net");
    return line -> logger.log(Level.WARNING, line);
  }

  /// Logs `line`, or counts it as suppressed.
  void warn(String line) {
    warn(line, line);
  }

  /// @param key identifies repeats, for lines that also contain a changing value such as the time
  void warn(String key, String line) {
    long others;
    synchronized (this) {
      long now = nanoTime.getAsLong();
      Long before = loggedAt.get(key);
      if (now - nextNanos < 0 || before != null && now - before < REPEAT_NANOS) {
        suppressed++;
        return;
      }
      nextNanos = now + INTERVAL_NANOS;
      loggedAt.remove(key);
      loggedAt.putLast(key, now);
      if (loggedAt.size() > LINES_MAX) {
        loggedAt.pollFirstEntry();
      }
      others = suppressed;
      suppressed = 0;
    }
    out.accept(others == 0 ? line : line + " suppressed_lines=" + others);
  }
}
