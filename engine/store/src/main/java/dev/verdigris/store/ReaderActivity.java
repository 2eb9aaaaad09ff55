package dev.verdigris.store;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Tracks the current job of one reader, so that a job which holds an old read snapshot can be
/// logged and interrupted. Thread-safe.
public final class ReaderActivity {
  /// The number of characters of a statement that are kept for the log.
  static final int SQL_CHARS_MAX = 500;

  private final String reader;
  private @Nullable Job current;
  private volatile boolean interrupted;

  /// @param reader the name of the reader's thread
  public ReaderActivity(String reader) {
    this.reader = reader;
  }

  /// A running job.
  ///
  /// @param sql the most recently compiled statement, possibly truncated; empty if there is none
  public record Job(String reader, long startedNanos, String sql) {
    public long seconds(long nowNanos) {
      return TimeUnit.NANOSECONDS.toSeconds(nowNanos - startedNanos);
    }
  }

  public synchronized void begin() {
    interrupted = false;
    current = new Job(reader, System.nanoTime(), "");
  }

  public synchronized void recordSql(String sql) {
    if (current != null) {
      current =
          new Job(
              reader,
              current.startedNanos(),
              sql.substring(0, Math.min(sql.length(), SQL_CHARS_MAX)));
    }
  }

  public synchronized void end() {
    current = null;
    interrupted = false;
  }

  public synchronized @Nullable Job current() {
    return current;
  }

  /// Interrupts the running statement if it still belongs to `job`.
  ///
  /// @return false if it does not, or if the job was already interrupted
  public synchronized boolean interrupt(Job job) {
    boolean first = !interrupted && current != null && current.startedNanos() == job.startedNanos();
    interrupted |= first;
    return first;
  }

  /// Returns whether the current job has been asked to stop.
  public boolean isInterrupted() {
    return interrupted;
  }
}
