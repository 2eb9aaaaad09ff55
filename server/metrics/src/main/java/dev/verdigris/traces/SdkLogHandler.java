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
final class SdkLogHandler extends Handler {
  private static final System.Logger LOG = System.getLogger(Traces.class.getName());

  /// A strong reference, because the JDK garbage-collects unreferenced loggers along with their
  /// handlers.
  private static final Logger SDK_LOGGER = Logger.getLogger("io.opentelemetry");

  private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private @Nullable Long lastNanos; // guarded by this
  private long suppressed; // guarded by this

  private SdkLogHandler() {}

  static synchronized void install() {
    if (SDK_LOGGER.getUseParentHandlers()) {
      SDK_LOGGER.setUseParentHandlers(false);
      SDK_LOGGER.addHandler(new SdkLogHandler());
    }
  }

  @Override
  public void publish(LogRecord event) {
    String text = "traces: " + event.getMessage() + reason(event.getThrown());
    if (event.getLevel().intValue() < Level.WARNING.intValue()) {
      LOG.log(System.Logger.Level.DEBUG, "{0}", text);
      return;
    }
    long suppressedCount;
    synchronized (this) {
      long now = System.nanoTime();
      if (lastNanos != null && now - lastNanos < MIN_INTERVAL_NANOS) {
        suppressed++;
        return;
      }
      lastNanos = now;
      suppressedCount = suppressed;
      suppressed = 0;
    }
    LOG.log(
        System.Logger.Level.WARNING,
        suppressedCount == 0 ? "{0}" : "{0} left_out={1}",
        text,
        suppressedCount);
  }

  private static String reason(@Nullable Throwable thrown) {
    return thrown == null ? "" : " reason=" + thrown;
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
