package dev.verdigris.bench.harness;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Describes the machine that ran a benchmark.
///
/// @param load the one-minute load average, which indicates competing work; negative if unknown
public record Machine(
    String processor, int processors, String system, String java, String sqlite, double load) {
  public static Machine current() {
    return new Machine(
        processorName(),
        Runtime.getRuntime().availableProcessors(),
        System.getProperty("os.name") + " " + System.getProperty("os.arch"),
        System.getProperty("java.vm.name") + " " + Runtime.version(),
        sqliteVersion(),
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
  }

  /// Returns the processors and the JVM, for the first line of a table.
  public String summary() {
    return processors + " x " + processor + ", " + java;
  }

  Map<String, Object> toJson() {
    return Json.object(
        "processor",
        processor,
        "processors",
        processors,
        "system",
        system,
        "java",
        java,
        "sqlite",
        sqlite,
        "load",
        load);
  }

  private static String sqliteVersion() {
    try (Connection connection = Connection.openMemory();
        Statement row = connection.prepare("SELECT sqlite_version()")) {
      row.step();
      return String.valueOf(row.columnText(0));
    }
  }

  /// Returns the CPU model that Linux reports.
  private static String processorName() {
    Path file = Path.of("/proc/cpuinfo");
    if (!Files.isReadable(file)) {
      return "unknown";
    }
    try (var lines = Files.lines(file)) {
      return lines
          .filter(line -> line.startsWith("model name"))
          .map(line -> line.substring(line.indexOf(':') + 1).strip())
          .findFirst()
          .orElse("unknown");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
