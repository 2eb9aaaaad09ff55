package dev.verdigris.memory;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Reads the memory sizes of the host and of this process. Source: `proc(5)`.
final class HostMemory {
  /// The system property with which the launcher passes the limit that it has detected.
  private static final String PROPERTY = "verdigris.host-memory-mib";

  private HostMemory() {}

  /// Returns the memory of the host or container, or 0 if it is unknown. Only a process without the
  /// launcher asks the JDK, because its management classes would slow a node's start.
  static long limitBytes() {
    Long mib = Long.getLong(PROPERTY);
    return mib != null
        ? mib << 20
        : ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  /// Returns the resident memory of this process, or 0 on another system.
  static long residentBytes() {
    return kibField(Path.of("/proc/self/status"), "VmRSS:");
  }

  /// Returns the resident memory of this process that no file backs, or 0 on another system. The
  /// kernel cannot reclaim it without swap.
  static long anonymousBytes() {
    return kibField(Path.of("/proc/self/status"), "RssAnon:");
  }

  private static long kibField(Path file, String name) {
    for (String line : lines(file)) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.substring(name.length()).replace("kB", "").strip()) << 10;
      }
    }
    return 0;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException _) {
      return List.of();
    }
  }
}
