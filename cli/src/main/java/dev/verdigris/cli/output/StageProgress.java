package dev.verdigris.cli.output;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;

/// Shows the progress of a long operation on one line of standard error, updated once per second.
/// It prints nothing if standard error is not a terminal.
public final class StageProgress implements AutoCloseable {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final String CLEAR_LINE = "\r\u001b[K";

  private final PrintWriter err;
  private final boolean isTerminal = Terminal.isStandardError();
  private long shownNanos = System.nanoTime();
  private boolean isShown;

  public StageProgress(PrintWriter err) {
    this.err = err;
  }

  public void update(String stage, long done) {
    long now = System.nanoTime();
    if (isTerminal && now - shownNanos >= INTERVAL_NANOS) {
      shownNanos = now;
      isShown = true;
      err.print(CLEAR_LINE + stage + (done == 0 ? "" : ": " + "%,d".formatted(done)));
      err.flush();
    }
  }

  /// Clears the progress line.
  public void end() {
    if (isShown) {
      err.print(CLEAR_LINE);
      err.flush();
    }
  }

  @Override
  public void close() {
    end();
  }
}
