package dev.verdigris.bench.trace;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Records wake-ups and context switches in a trace buffer of its own, so that other users of the
/// kernel's tracer are not affected.
public final class SchedulerTrace implements AutoCloseable {
  private static final Path INSTANCES = Path.of("/sys/kernel/tracing/instances");

  /// Enough for about 500,000 events per CPU. When it is full, the oldest events are overwritten.
  private static final int BUFFER_KIB = 32 << 10;

  private final Path directory;

  private SchedulerTrace(Path directory) {
    this.directory = directory;
  }

  /// Creates the buffer.
  ///
  /// @throws IOException if this is not Linux, or the user may not trace the kernel
  public static SchedulerTrace open() throws IOException {
    if (!Files.isWritable(INSTANCES)) {
      throw new IOException(
          "cannot write to "
              + INSTANCES
              + "; run as root on Linux, after `mount -t tracefs none /sys/kernel/tracing`");
    }
    return new SchedulerTrace(
        Files.createDirectory(INSTANCES.resolve("verdigris-" + ProcessHandle.current().pid())));
  }

  /// Discards earlier events and starts to record.
  public void start() throws IOException {
    set("trace", "");
    set("buffer_size_kb", String.valueOf(BUFFER_KIB));
    set("trace_clock", "mono");
    set("options/record-tgid", "1");
    set("events/sched/sched_waking/enable", "1");
    set("events/sched/sched_switch/enable", "1");
    set("tracing_on", "1");
  }

  /// Stops recording, and returns the events in the order of their times.
  public List<SchedulerEvent> stop() throws IOException {
    set("tracing_on", "0");
    try (Stream<String> lines =
        Files.lines(directory.resolve("trace"), StandardCharsets.ISO_8859_1)) {
      return lines.map(SchedulerEvent::parse).filter(Objects::nonNull).toList();
    }
  }

  private void set(String file, String value) throws IOException {
    Files.writeString(directory.resolve(file), value);
  }

  @Override
  public void close() throws IOException {
    Files.delete(directory);
  }
}
