package dev.verdigris.cli.devcluster;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Whether this machine has room for the nodes. One that has not would begin to end processes, and
/// not ours alone.
public final class Memory {
  /// Of a node with little data. What nodes share counts once for each.
  private static final int NODE_MIB = 150;

  private static final Path KERNEL = Path.of("/proc/meminfo");
  private static final Pattern AVAILABLE = Pattern.compile("MemAvailable: +(\\d+) kB");

  private Memory() {}

  /// @throws TopologyException if there is not enough; the message says how many have room
  public static void require(int nodes) throws IOException {
    require(nodes, freeMib());
  }

  static void require(int nodes, long freeMib) throws TopologyException {
    if ((long) nodes * NODE_MIB > freeMib) {
      throw new TopologyException(
          nodes
              + " nodes take some "
              + nodes * NODE_MIB
              + " MB of memory, and "
              + freeMib
              + " are free here: that is enough for "
              + freeMib / NODE_MIB);
    }
  }

  /// What the kernel could give to new processes; a container has no more than its limit.
  private static long freeMib() throws IOException {
    long all =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize() >> 20;
    Matcher available = AVAILABLE.matcher(Files.exists(KERNEL) ? Files.readString(KERNEL) : "");
    return available.find() ? Math.min(all, Long.parseLong(available.group(1)) >> 10) : all;
  }
}
