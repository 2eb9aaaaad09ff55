package dev.verdigris.logs;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Configures Logback to write one line per event to standard output. The configuration applies to
/// the whole process.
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

  private Logging() {}

  /// @param json whether each line is a JSON object instead of text
  /// @param colors whether levels in text lines are colored; null to color them only on a terminal,
  ///     and only if `NO_COLOR` is not set
  public static synchronized void set(boolean json, @Nullable Boolean colors, LogFilter filter) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    context.reset();
    var console = new ConsoleAppender<ILoggingEvent>();
    console.setContext(context);
    console.setEncoder(
        json
            ? SafeEncoders.json(context)
            : SafeEncoders.text(colors == null ? wantsColors() : colors, context));
    console.start();
    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(console);
    set(filter);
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
