package dev.verdigris.cli.demo;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;

/// Reports the current step: as a progress bar in a terminal, and otherwise as one line per
/// completed step.
public final class Progress {
  private static final int BAR_WIDTH = 24;
  private static final int TITLE_WIDTH = 38;
  private static final long REDRAW_NANOS = Duration.ofMillis(100).toNanos();
  private static final String CLEAR_LINE = "\r\u001b[K";
  private static final String NO_WRAPPING = "\u001b[?7l";
  private static final String WRAPPING = "\u001b[?7h";

  private final PrintWriter out;
  private final boolean terminal;
  private volatile Supplier<String> status = () -> "";

  /// @param terminal whether the output is a terminal, where a line can be redrawn
  public Progress(PrintWriter out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
  }

  /// Sets the text that is shown next to the progress bar.
  void setStatus(Supplier<String> text) {
    status = text;
  }

  /// @param total the count that [Step#advance] reaches at completion; 0 if unknown
  Step step(String title, long total) {
    var step = new Step(title, total);
    step.draw();
    return step;
  }

  /// One step of the demo. Several threads may advance it.
  final class Step {
    private final String title;
    private final long total;
    private final long started = System.nanoTime();
    private long done;
    private long drawn = started;

    private Step(String title, long total) {
      this.title = title;
      this.total = total;
    }

    synchronized void advance(long count) {
      done += count;
      long now = System.nanoTime();
      if (now - drawn > REDRAW_NANOS) {
        drawn = now;
        draw();
      }
    }

    private void draw() {
      if (!terminal) {
        return;
      }
      out.print(CLEAR_LINE + NO_WRAPPING + pad(title));
      if (total > 0) {
        int full = (int) (BAR_WIDTH * Math.min(done, total) / total);
        out.print(
            " ["
                + "=".repeat(full)
                + " ".repeat(BAR_WIDTH - full)
                + "] "
                + 100 * Math.min(done, total) / total
                + " %  "
                + status.get());
      }
      out.print(WRAPPING);
      out.flush();
    }

    /// Completes the step and prints its duration.
    synchronized void finish() {
      double seconds = (System.nanoTime() - started) / 1e9;
      out.print(
          (terminal ? CLEAR_LINE : "")
              + pad(title)
              + String.format(Locale.ROOT, " %5.1f s%n", seconds));
      out.flush();
    }
  }

  private static String pad(String title) {
    return title + " ".repeat(Math.max(0, TITLE_WIDTH - title.length()));
  }
}
