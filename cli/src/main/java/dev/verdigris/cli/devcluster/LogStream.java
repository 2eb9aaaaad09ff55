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

/// Prints what nodes log, each line behind the name of its node.
///
/// It reads their files, so that a node never waits for a terminal that has been paused. Of many
/// nodes it leaves out who has seen whom come or go, which each says of each.
final class LogStream implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// What is read of a file at once. A longer line comes in pieces.
  private static final int PART_BYTES = 64 * 1024;

  private static final int TALKATIVE_NODES_MAX = 8;
  private static final String OF_MEMBERS = " INFO  cluster: member ";

  /// Those of ANSI terminals, without black, red and white: cyan, yellow, green, magenta, blue,
  /// and the bright ones.
  private static final int[] COLOURS = {36, 33, 32, 35, 34, 96, 93, 92, 95, 94};

  private final List<Tail> tails = new ArrayList<>();
  private final PrintWriter out;
  private boolean isClosed; // guarded by this, as the tails

  /// What was logged until now is left out.
  ///
  /// @param coloured whether names have colours
  LogStream(List<NodeProcess> nodes, PrintWriter out, boolean coloured) throws IOException {
    this.out = out;
    int width = nodes.stream().mapToInt(node -> node.name().length()).max().orElse(0);
    for (NodeProcess node : nodes) {
      String name = node.name() + " ".repeat(width - node.name().length()) + " |";
      int colour = COLOURS[tails.size() % COLOURS.length];
      Path log = node.files().log();
      tails.add(
          new Tail(
              log,
              Files.exists(log) ? Files.size(log) : 0,
              coloured ? "\u001b[" + colour + "m" + name + "\u001b[0m " : name + " ",
              nodes.size() <= TALKATIVE_NODES_MAX));
    }
    Thread.ofPlatform().daemon().name("logs").start(this::follow);
  }

  private synchronized void follow() {
    try {
      while (!isClosed) {
        print();
        wait(PAUSE.toMillis());
      }
    } catch (InterruptedException _) {
      // Nobody does that: a file that is read meanwhile would be closed, and read again.
    }
  }

  private void print() {
    tails.forEach(tail -> tail.print(out));
    out.flush();
  }

  /// Prints what is left.
  @Override
  public synchronized void close() {
    isClosed = true;
    notifyAll();
    print();
  }

  private static final class Tail {
    private final Path file;
    private final String prefix;
    private final ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
    private final boolean tellsOfMembers;
    private long position;

    Tail(Path file, long position, String prefix, boolean tellsOfMembers) {
      this.file = file;
      this.position = position;
      this.prefix = prefix;
      this.tellsOfMembers = tellsOfMembers;
    }

    void print(PrintWriter out) {
      try (FileChannel channel = FileChannel.open(file)) {
        int read = channel.read(part, position);
        while (read > 0) {
          position += read;
          printLines(out);
          read = channel.read(part, position);
        }
      } catch (IOException _) {
        // There is none yet, or none any more.
      }
    }

    private void printLines(PrintWriter out) {
      byte[] bytes = part.array();
      int begin = 0;
      for (int i = 0; i < part.position(); i++) {
        boolean isWhole = bytes[i] == '\n';
        if (isWhole || i - begin == PART_BYTES - 1) {
          int end = isWhole ? i : i + 1;
          var line = new String(bytes, begin, end - begin, StandardCharsets.UTF_8);
          if (tellsOfMembers || !line.contains(OF_MEMBERS)) {
            out.print(prefix + line + "\n");
          }
          begin = i + 1;
        }
      }
      part.flip().position(begin);
      part.compact();
    }
  }
}
