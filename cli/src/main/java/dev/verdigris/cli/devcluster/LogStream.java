package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.NodeProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Prints the logs of all nodes, with each line prefixed by the node's name.
///
/// It tails the log files, so that a paused terminal never blocks a node. In a large cluster it
/// omits membership events, because every node logs them for every other node.
final class LogStream implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// The size of the read buffer. Longer lines are split.
  private static final int BUFFER_BYTES = 64 * 1024;

  private static final int VERBOSE_NODES_MAX = 8;
  private static final String MEMBERSHIP_EVENT = " INFO  cluster: member ";

  /// ANSI color codes, excluding black, red and white: cyan, yellow, green, magenta and blue, then
  /// their bright variants.
  private static final int[] COLORS = {36, 33, 32, 35, 34, 96, 93, 92, 95, 94};

  private final List<Tail> tails = new ArrayList<>();
  private final PrintWriter out;
  private boolean isClosed; // guarded by `this`, like `tails`

  /// Starts tailing at the current end of each log.
  ///
  /// @param colored whether to color the node names
  LogStream(List<NodeProcess> nodes, PrintWriter out, boolean colored) throws IOException {
    this.out = out;
    int width = nodes.stream().mapToInt(node -> node.name().length()).max().orElse(0);
    for (NodeProcess node : nodes) {
      String name = node.name() + " ".repeat(width - node.name().length()) + " |";
      int color = COLORS[tails.size() % COLORS.length];
      Path log = node.files().log();
      tails.add(
          new Tail(
              log,
              Files.exists(log) ? Files.size(log) : 0,
              colored ? "\u001b[" + color + "m" + name + "\u001b[0m " : name + " ",
              nodes.size() <= VERBOSE_NODES_MAX));
    }
    Thread.ofPlatform().daemon().name("logs").start(this::tailLogs);
  }

  private synchronized void tailLogs() {
    try {
      while (!isClosed) {
        print();
        wait(POLL_INTERVAL.toMillis());
      }
    } catch (InterruptedException _) {
      // Nothing interrupts this thread. An interrupt during a read would close the file and cause
      // lines to be read again.
    }
  }

  private void print() {
    tails.forEach(tail -> tail.print(out));
    out.flush();
  }

  /// Stops tailing and prints the remaining lines.
  @Override
  public synchronized void close() {
    isClosed = true;
    notifyAll();
    print();
  }

  private static final class Tail {
    private final Path file;
    private final String prefix;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final boolean showsMembershipEvents;
    private long position;

    Tail(Path file, long position, String prefix, boolean showsMembershipEvents) {
      this.file = file;
      this.position = position;
      this.prefix = prefix;
      this.showsMembershipEvents = showsMembershipEvents;
    }

    void print(PrintWriter out) {
      try (FileChannel channel = FileChannel.open(file)) {
        int read = channel.read(buffer, position);
        while (read > 0) {
          position += read;
          printLines(out);
          read = channel.read(buffer, position);
        }
      } catch (IOException _) {
        // The file does not exist yet or was removed.
      }
    }

    private void printLines(PrintWriter out) {
      byte[] bytes = buffer.array();
      int begin = 0;
      for (int i = 0; i < buffer.position(); i++) {
        boolean isLineEnd = bytes[i] == '\n';
        if (isLineEnd || i - begin == BUFFER_BYTES - 1) {
          int end = isLineEnd ? i : i + 1;
          var line = new String(bytes, begin, end - begin, StandardCharsets.UTF_8);
          if (showsMembershipEvents || !line.contains(MEMBERSHIP_EVENT)) {
            out.print(prefix + line + "\n");
          }
          begin = i + 1;
        }
      }
      buffer.flip().position(begin);
      buffer.compact();
    }
  }
}
