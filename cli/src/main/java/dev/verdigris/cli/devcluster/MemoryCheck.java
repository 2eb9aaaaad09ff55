package dev.verdigris.cli.devcluster;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Checks that the host has enough memory for the nodes. Otherwise the kernel's out-of-memory
/// killer could end unrelated processes.
public final class MemoryCheck {
  /// The memory use of a node with little data. Shared pages are counted for every node.
  private static final int NODE_MIB = 150;

  private static final Path MEMINFO = Path.of("/proc/meminfo");
  private static final Pattern AVAILABLE = Pattern.compile("MemAvailable: +(\\d+) kB");

  private MemoryCheck() {}

  /// @throws TopologyException if there is not enough memory; the message states how many nodes fit
  public static void require(int nodes) throws IOException {
    require(nodes, freeMib());
  }

  static void require(int nodes, long freeMib) throws TopologyException {
    if ((long) nodes * NODE_MIB > freeMib) {
      throw new TopologyException(
          nodes
              + " nodes need about "
              + nodes * NODE_MIB
              + " MB of memory, but only "
              + freeMib
              + " MB is available, which is enough for "
              + freeMib / NODE_MIB);
    }
  }

  /// Returns the memory available to new processes, capped by the container's limit.
  private static long freeMib() throws IOException {
    long total =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize() >> 20;
    Matcher available = AVAILABLE.matcher(Files.exists(MEMINFO) ? Files.readString(MEMINFO) : "");
    return available.find() ? Math.min(total, Long.parseLong(available.group(1)) >> 10) : total;
  }
}
