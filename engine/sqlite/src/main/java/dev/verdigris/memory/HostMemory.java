package dev.verdigris.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Reads memory sizes from Linux. The JDK's management API would add its classes and native
/// libraries to every node. Sources: `proc(5)` and `cgroups(7)`.
final class HostMemory {
  private HostMemory() {}

  /// Returns the host's memory or the lowest limit of this process's cgroups, whichever is less, or
  /// 0 on another system.
  static long limitBytes(Path root) {
    long limit = kibField(root.resolve("proc/meminfo"), "MemTotal:");
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      String[] fields = line.split(":", 3);
      if (fields.length == 3 && (fields[1].isEmpty() || fields[1].equals("memory"))) {
        String file = fields[1].isEmpty() ? "memory.max" : "memory.limit_in_bytes";
        Path mount = root.resolve("sys/fs/cgroup").resolve(fields[1]);
        // A container may see only its own cgroup, at the mount point.
        Path group = Path.of(mount + fields[2]).normalize();
        for (; group != null && group.startsWith(mount); group = group.getParent()) {
          for (String value : lines(group.resolve(file))) {
            limit = value.equals("max") ? limit : Math.min(limit, Long.parseLong(value));
          }
        }
      }
    }
    return limit;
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
