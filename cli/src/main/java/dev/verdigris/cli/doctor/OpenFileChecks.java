package dev.verdigris.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Checks a node's limit on open files and connections.
public final class OpenFileChecks {
  private static final int MIN = 4_096;
  private static final String LIMIT = "Max open files";

  private OpenFileChecks() {}

  /// @param pid the process ID of the node on this host
  public static List<Finding> examine(long pid) {
    try {
      return of(Files.readString(Path.of("/proc/" + pid + "/limits")));
    } catch (IOException _) {
      return List.of(); // not Linux, or another user's process
    }
  }

  static List<Finding> of(String limits) {
    return limits
        .lines()
        .filter(line -> line.startsWith(LIMIT))
        .map(line -> line.substring(LIMIT.length()).strip().split("\\s+")[0])
        .filter(soft -> !soft.equals("unlimited") && Long.parseLong(soft) < MIN)
        .map(soft ->
            Finding.notice(
                "the node is limited to " + soft + " open files and connections",
                "set LimitNOFILE=65536 in its systemd"
                    + " unit, or run `ulimit -n 65536` before starting it"))
        .toList();
  }
}
