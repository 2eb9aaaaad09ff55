package dev.verdigris.logs;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Sets the logging backend up: one line per event on standard output. It is the whole process's.
///
/// Where another backend is bound, as in an embedding application, nothing happens: it is set up
/// there.
public final class Logging {
  /// What libraries say, unless a filter names them.
  private static final Map<String, Level> LIBRARIES =
      Map.of(
          "io.netty", Level.WARN,
          // That there is no hardware address, as in a tunnel's namespace, is of no interest.
          "io.netty.util.internal.MacAddressUtil", Level.ERROR);

  private Logging() {}

  /// @param json whether a line is a JSON object, and not text
  /// @param colors whether levels in text are coloured; null if that is for a terminal only,
  ///     whose user has not set `NO_COLOR`
  public static synchronized void set(boolean json, @Nullable Boolean colors, LogFilter filter) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    context.reset();
    var console = new ConsoleAppender<ILoggingEvent>();
    console.setContext(context);
    console.setEncoder(
        json ? json(context) : text(colors == null ? wantsColors() : colors, context));
    console.start();
    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(console);
    set(filter);
  }

  private static boolean wantsColors() {
    String refused = System.getenv("NO_COLOR");
    return (refused == null || refused.isEmpty()) && Descriptor.OUTPUT.isTerminal();
  }

  /// Replaces the filter that was in force.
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
        logger.setLevel(null); // As the one above it.
      }
    }
    LIBRARIES.forEach((name, level) -> context.getLogger(name).setLevel(level));
    filter.levels().forEach((name, level) -> context.getLogger(name).setLevel(level(level)));
  }

  private static Level level(LogFilter.Level level) {
    return Level.toLevel(level.name());
  }

  /// Without what is always the same, or is in the message.
  private static Encoder<ILoggingEvent> json(LoggerContext context) {
    var encoder = new JsonEncoder();
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    encoder.setWithContext(false);
    encoder.setWithMDC(false);
    encoder.setWithArguments(false);
    encoder.setContext(context);
    encoder.start();
    return encoder;
  }

  private static Encoder<ILoggingEvent> text(boolean colors, LoggerContext context) {
    var encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    String level = colors ? "%highlight(%-5level)" : "%-5level";
    encoder.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} " + level + " %logger{0}: %msg%n%ex");
    encoder.start();
    return encoder;
  }
}
