package dev.verdigris.cli.nodes;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Starts this program once more: the Java that runs us, with the options it was given, so that a
/// distribution's AOT cache serves the children too. Other programs can name the launcher of a
/// distribution in [#LAUNCHER].
public final class JavaCommand {
  /// System property: what starts the children, in place of the Java and the classes that run us.
  public static final String LAUNCHER = "verdigris.launcher";

  /// Several nodes run beside each other on what may be a small machine, and for minutes: the
  /// second compiler would take much of it and not pay off (docs/adr/0031).
  private static final List<String> OPTIONS =
      List.of("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private static final String MAIN = "dev.verdigris.cli.Main";

  private JavaCommand() {}

  /// The command line of another process that is given `arguments`.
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
        .filter(JavaCommand::isForChildren)
        .forEach(command::add);
    command.addAll(OPTIONS);
    // As the launcher starts us: the JVM refuses an AOT cache that was recorded otherwise.
    command.addAll(
        List.of(
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            MAIN));
    command.addAll(arguments);
    return command;
  }

  /// A debugger listens at one port, an agent or a recording is about one process, and a JVM does
  /// not start with two collectors.
  private static boolean isForChildren(String option) {
    return !option.startsWith("-agent")
        && !option.startsWith("-javaagent")
        && !option.startsWith("-XX:AOTCacheOutput")
        && !option.startsWith("-Xrun")
        && !option.startsWith("-Dcom.sun.management")
        && !option.matches("-XX:\\+Use\\w*GC")
        && !option.startsWith("--enable-native-access");
  }
}
