package dev.verdigris.cli.nodes;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Builds the command line for running this program as a child process. The child uses the current
/// JVM and its options, so that it benefits from the distribution's AOT cache. Other programs can
/// specify a distribution's launcher with [#LAUNCHER].
public final class JavaCommand {
  /// The system property that specifies a launcher to use instead of the current JVM and class
  /// path.
  public static final String LAUNCHER = "verdigris.launcher";

  /// Several nodes share a possibly small machine for only a few minutes, so the C2 compiler would
  /// use more CPU than it saves (docs/design/startup.md).
  private static final List<String> OPTIONS =
      List.of("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private static final String MAIN = "dev.verdigris.cli.Main";

  private JavaCommand() {}

  /// Returns the command line that runs this program with `arguments`.
  public static List<String> with(List<String> arguments) {
    var command = new ArrayList<String>();
    String launcher = System.getProperty(LAUNCHER);
    if (launcher != null) {
      command.addAll(
          List.of("/usr/bin/env", "VERDIGRIS_JAVA_OPTS=" + String.join(" ", OPTIONS), launcher));
      command.addAll(arguments);
      return command;
    }
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(JavaCommand::isInheritable)
        .forEach(command::add);
    command.addAll(OPTIONS);
    // Match the launcher's options, because the JVM rejects an AOT cache that was recorded with
    // different ones.
    command.addAll(
        List.of(
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            MAIN));
    command.addAll(arguments);
    return command;
  }

  /// Returns whether a child can inherit a JVM option. Debugger ports, agents and recordings belong
  /// to one process, and a JVM does not start with two garbage collectors.
  private static boolean isInheritable(String option) {
    return !option.startsWith("-agent")
        && !option.startsWith("-javaagent")
        && !option.startsWith("-XX:AOTCacheOutput")
        && !option.startsWith("-Xrun")
        && !option.startsWith("-Dcom.sun.management")
        && !option.matches("-XX:\\+Use\\w*GC")
        && !option.startsWith("--enable-native-access");
  }
}
