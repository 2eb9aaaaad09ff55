package dev.verdigris.logs;

import org.junit.jupiter.api.extension.Extension;
import org.slf4j.LoggerFactory;

/// Initializes SLF4J before the test classes start in parallel.
///
/// While SLF4J initializes, it enables every level for other threads. The JDK then logs each certificate that it
/// parses, also while it holds the lock of a signed jar. Loading the classes for that message can deadlock.
public final class EarlyLoggingExtension implements Extension {
  /// Called by the service loader.
  public EarlyLoggingExtension() {
    LoggerFactory.getILoggerFactory();
  }
}
