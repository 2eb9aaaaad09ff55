package dev.verdigris.traces;

import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Brings what OpenTelemetry's library logs into our log, in a line now and then: a node that has
/// too many spans would hear of it twenty times a second. That a collector is away is no error of
/// ours.
final class LibraryLog extends Handler {
  private static final System.Logger LOG = System.getLogger(Traces.class.getName());

  /// Held here, since the JDK forgets loggers that nobody holds, and their handlers with them.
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
