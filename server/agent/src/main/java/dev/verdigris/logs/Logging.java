package dev.verdigris.logs;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Configures Logback to write one line per event to standard output. The configuration applies to
/// the whole process. Logging never blocks; see [NonBlockingOutput].
///
/// If another backend is bound, as in an embedding application, these methods do nothing and the
/// application configures logging.
public final class Logging {
  /// The levels of third-party libraries, unless a filter overrides them.
  private static final Map<String, Level> LIBRARIES =
      Map.of(
          "io.netty", Level.WARN,
          // Suppresses the irrelevant warning about a missing MAC address, as in the network
          // namespace of a tunnel.
          "io.netty.util.internal.MacAddressUtil", Level.ERROR);

  private static final int BACKLOG_BYTES_MAX = 4 << 20;
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

  /// Shared by all configurations, so that a reload keeps the order of events.
  private static volatile @Nullable NonBlockingOutput output;

  private Logging() {}

  /// @param json whether each line is a JSON object instead of text
  /// @param colors whether levels in text lines are colored; null to color them only on a terminal,
  ///     and only if `NO_COLOR` is not set
  public static synchronized void set(boolean json, @Nullable Boolean colors, LogFilter filter) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    context.reset();
    set(filter); // before there is an appender, because the reset has enabled debug messages
    var console = new OutputStreamAppender<ILoggingEvent>();
    console.setContext(context);
    console.setEncoder(
        json
            ? SafeEncoders.json(context)
            : SafeEncoders.text(colors == null ? wantsColors() : colors, context));
    console.setOutputStream(startOutput());
    console.start();
    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(console);
  }

  /// Waits up to 2 s until the events logged so far have been written. This happens automatically
  /// when the process exits, but not when it halts.
  public static void flush() {
    NonBlockingOutput current = output;
    if (current != null) {
      current.awaitWritten(FLUSH_TIMEOUT);
    }
  }

  /// Returns the end of this process's log, for a bug report.
  public static String recent() {
    NonBlockingOutput current = output;
    return current == null ? "" : current.recent();
  }

  private static NonBlockingOutput startOutput() {
    NonBlockingOutput current = output;
    if (current == null) {
      current = NonBlockingOutput.start(System.out, BACKLOG_BYTES_MAX, Logging::reportDropped);
      output = current;
      Runtime.getRuntime().addShutdownHook(new Thread(Logging::flush, "log-flush"));
    }
    return current;
  }

  private static void reportDropped(long events) {
    LoggerFactory.getLogger(Logging.class)
        .warn("log events dropped because standard output was blocked count={}", events);
  }

  private static boolean wantsColors() {
    String noColor = System.getenv("NO_COLOR");
    return (noColor == null || noColor.isEmpty()) && Descriptor.OUTPUT.isTerminal();
  }

  /// Replaces the current filter.
  public static synchronized void set(LogFilter filter) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(level(filter.level()));
    for (Logger logger : context.getLoggerList()) {
      if (logger != root
          && !LIBRARIES.containsKey(logger.getName())
          && !filter.levels().containsKey(logger.getName())) {
        logger.setLevel(null); // Inherit the level of the parent logger.
      }
    }
    LIBRARIES.forEach((name, level) -> context.getLogger(name).setLevel(level));
    filter.levels().forEach((name, level) -> context.getLogger(name).setLevel(level(level)));
  }

  private static Level level(LogFilter.Level level) {
    return Level.toLevel(level.name());
  }
}
