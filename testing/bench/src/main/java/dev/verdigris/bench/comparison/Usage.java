package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What servers, and the processes that they started, have of the machine. Only Linux tells; it is
/// nothing elsewhere.
///
/// Sources: proc_pid_stat(5), proc_pid_smaps(5), proc_pid_status(5).
final class Usage {
  /// Of the fields behind the program's name, which may contain anything but ends with `)`: its
  /// own time in the program and in the kernel, and the same of children that have ended.
  private static final int OWN_TIMES = 11;

  private static final int CHILDRENS_TIMES = 13;
  private static final double TICKS_PER_SECOND = 100;
  private static final Pattern KIB = Pattern.compile("(?m)^(\\w+):\\s+(\\d+) kB$");

  private Usage() {}

  /// Processor time so far.
  static double cpuSeconds(Collection<ServerProcess> servers) {
    double seconds = 0;
    for (ServerProcess server : servers) {
      for (Path process : processes(server)) {
        try {
          Path exact = process.resolve("schedstat"); // not with every kernel
          seconds +=
              seconds(
                  Files.readString(process.resolve("stat")),
                  Files.exists(exact) ? Files.readString(exact) : "0");
        } catch (IOException _) {
          // It has ended meanwhile; its parent has its time.
        }
      }
    }
    return seconds;
  }

  /// Ticks are rounded down, which loses most of what many short-lived processes take. The time
  /// of a first thread is known exactly, and of those it is all.
  static double seconds(String stat, String schedstat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    double firstThread = Long.parseLong(schedstat.split(" ", 2)[0]) / 1e9;
    return Math.max(seconds(fields, OWN_TIMES), firstThread) + seconds(fields, CHILDRENS_TIMES);
  }

  private static double seconds(String[] fields, int at) {
    return (Long.parseLong(fields[at]) + Long.parseLong(fields[at + 1])) / TICKS_PER_SECOND;
  }

  /// Resident memory. What the processes of a server share counts once.
  static long memoryBytes(Collection<ServerProcess> servers) {
    long bytes = 0;
    for (ServerProcess server : servers) {
      long files = 0;
      for (Path process : processes(server)) {
        try {
          String own = Files.readString(process.resolve("smaps_rollup"));
          bytes += bytes(own, "Pss_Anon") + bytes(own, "Pss_Shmem");
          // Programs and libraries, which all of them have in common.
          files = Math.max(files, bytes(Files.readString(process.resolve("status")), "RssFile"));
        } catch (IOException _) {
          // It has ended meanwhile.
        }
      }
      bytes += files;
    }
    return bytes;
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
