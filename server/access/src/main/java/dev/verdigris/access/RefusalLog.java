package dev.verdigris.access;

import dev.verdigris.access.LoginGuard.Protocol;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;

/// Counts and logs the requests that a user lacks a permission for. Thread-safe.
public final class RefusalLog {
  private static final Logger LOG = System.getLogger("dev.verdigris.agent.RefusalLog");

  /// At most [#LINES_MAX] lines are logged per interval.
  private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  private static final int LINES_MAX = 10;
  private static final int REASON_CHARS_MAX = 300;

  private final AtomicLongArray counts = new AtomicLongArray(Protocol.values().length);

  // Guarded by this.
  private long intervalEndNanos = System.nanoTime();
  private int lines;
  private long omitted;

  RefusalLog() {}

  /// @param reason names the missing permission
  @SuppressWarnings("EnumOrdinal")
  public void record(Protocol protocol, String user, String reason) {
    counts.incrementAndGet(protocol.ordinal());
    long before;
    synchronized (this) {
      long now = System.nanoTime();
      if (now - intervalEndNanos >= 0) {
        intervalEndNanos = now + INTERVAL_NANOS;
        lines = 0;
      }
      if (lines == LINES_MAX) {
        omitted++;
        return;
      }
      lines++;
      before = omitted;
      omitted = 0;
    }
    LOG.log(
        Level.WARNING,
        "permission denied protocol={0} user={1} omitted={2} reason={3}",
        protocol.label(),
        user,
        String.valueOf(before),
        reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)).strip());
  }

  @SuppressWarnings("EnumOrdinal")
  public long count(Protocol protocol) {
    return counts.get(protocol.ordinal());
  }
}
