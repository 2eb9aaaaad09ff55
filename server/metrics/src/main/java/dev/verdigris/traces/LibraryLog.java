package dev.verdigris.traces;

import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Forwards the OpenTelemetry SDK's log records to the node's log with a rate limit, because a node
/// with too many spans would otherwise log twenty lines per second. Errors are logged as warnings,
/// since an unreachable collector is not a fault of the node.
final class LibraryLog extends Handler {
  private static final System.Logger LOG = System.getLogger(Traces.class.getName());

  /// A strong reference, because the JDK garbage-collects unreferenced loggers along with their
  /// handlers.
  private static final Logger LIBRARY = Logger.getLogger("io.opentelemetry");

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private @Nullable Long lastNanos; // guarded by this
  private long leftOut; // guarded by this

  private LibraryLog() {}

  static synchronized void take() {
    if (LIBRARY.getUseParentHandlers()) {
      LIBRARY.setUseParentHandlers(false);
      LIBRARY.addHandler(new LibraryLog());
    }
  }

  @Override
  public void publish(LogRecord event) {
    String text = "traces: " + event.getMessage() + reason(event.getThrown());
    if (event.getLevel().intValue() < Level.WARNING.intValue()) {
      LOG.log(System.Logger.Level.DEBUG, "{0}", text);
      return;
    }
    long others;
    synchronized (this) {
      long now = System.nanoTime();
      if (lastNanos != null && now - lastNanos < PAUSE_NANOS) {
        leftOut++;
        return;
      }
      lastNanos = now;
      others = leftOut;
      leftOut = 0;
    }
    LOG.log(System.Logger.Level.WARNING, others == 0 ? "{0}" : "{0} left_out={1}", text, others);
  }

  private static String reason(@Nullable Throwable thrown) {
    return thrown == null ? "" : " reason=" + thrown;
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
