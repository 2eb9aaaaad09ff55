package dev.verdigris.bench.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the CPU time and memory use of servers and their child processes. Only Linux is supported;
/// elsewhere the values are zero.
///
/// Sources: proc_pid_stat(5), proc_pid_smaps(5), proc_pid_status(5).
public final class ResourceUsage {
  /// Indexes into the `stat` fields after the program name, which can contain any character but
  /// ends with `)`. They locate the user and system time of the process and of its exited children.
  private static final int OWN_TIMES = 11;

  private static final int CHILDRENS_TIMES = 13;
  private static final double TICKS_PER_SECOND = 100;
  private static final Pattern KIB = Pattern.compile("(?m)^(\\w+):\\s+(\\d+) kB$");

  private ResourceUsage() {}

  /// Returns the cumulative CPU time.
  public static double cpuSeconds(Collection<ServerProcess> servers) {
    double seconds = 0;
    for (ServerProcess server : servers) {
      for (Path process : processes(server)) {
        try {
          Path exact = process.resolve("schedstat"); // not available on every kernel
          seconds +=
              seconds(
                  Files.readString(process.resolve("stat")),
                  Files.exists(exact) ? Files.readString(exact) : "0");
        } catch (IOException _) {
          // The process has exited, and its time is now counted in its parent.
        }
      }
    }
    return seconds;
  }

  /// Returns a process's CPU time. Ticks are rounded down, which loses most of the time of
  /// short-lived processes. `schedstat` gives the exact time of the main thread, which for such
  /// processes is the total.
  static double seconds(String stat, String schedstat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    double firstThread = Long.parseLong(schedstat.split(" ", 2)[0]) / 1e9;
    return Math.max(seconds(fields, OWN_TIMES), firstThread) + seconds(fields, CHILDRENS_TIMES);
  }

  private static double seconds(String[] fields, int at) {
    return (Long.parseLong(fields[at]) + Long.parseLong(fields[at + 1])) / TICKS_PER_SECOND;
  }

  /// Returns the resident memory. Memory shared by the processes of one server is counted once.
  public static long memoryBytes(Collection<ServerProcess> servers) {
    long bytes = 0;
    for (ServerProcess server : servers) {
      long files = 0;
      for (Path process : processes(server)) {
        try {
          String own = Files.readString(process.resolve("smaps_rollup"));
          bytes += bytes(own, "Pss_Anon") + bytes(own, "Pss_Shmem");
          // Executables and libraries are shared by all processes of the server.
          files = Math.max(files, bytes(Files.readString(process.resolve("status")), "RssFile"));
        } catch (IOException _) {
          // The process has exited.
        }
      }
      bytes += files;
    }
    return bytes;
  }

  /// Returns the highest resident memory that a server's first process has had.
  public static long peakMemoryBytes(ServerProcess server) throws IOException {
    return bytes(Files.readString(processes(server).getFirst().resolve("status")), "VmHWM");
  }

  /// Returns the resident memory of a server's first process that the kernel can reclaim.
  public static long fileMemoryBytes(ServerProcess server) throws IOException {
    return bytes(Files.readString(processes(server).getFirst().resolve("status")), "RssFile");
  }

  /// Returns the bytes that a process has written to storage, or that the kernel will write for it.
  public static long writtenBytes(ProcessHandle process) throws IOException {
    return counter(Path.of("/proc", String.valueOf(process.pid()), "io"), "write_bytes:");
  }

  /// Like [#writtenBytes], for the calling platform thread.
  public static long writtenBytesOfThisThread() throws IOException {
    return counter(Path.of("/proc/thread-self/io"), "write_bytes:");
  }

  /// Returns the first number on the line of a file that begins with `label`.
  public static long counter(Path file, String label) throws IOException {
    Matcher line =
        Pattern.compile("(?m)^ *" + Pattern.quote(label) + "\\s*(\\d+)")
            .matcher(Files.readString(file));
    if (!line.find()) {
      throw new IOException(file + " has no counter " + label);
    }
    return Long.parseLong(line.group(1));
  }

  static long bytes(String report, String name) {
    Matcher line = KIB.matcher(report);
    while (line.find()) {
      if (line.group(1).equals(name)) {
        return Long.parseLong(line.group(2)) * 1024;
      }
    }
    return 0;
  }

  private static List<Path> processes(ServerProcess server) {
    ProcessHandle first = server.handle();
    return Stream.concat(Stream.of(first), first.descendants())
        .map(process -> Path.of("/proc", String.valueOf(process.pid())))
        .toList();
  }
}
