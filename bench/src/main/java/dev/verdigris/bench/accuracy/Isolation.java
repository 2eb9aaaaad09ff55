package dev.verdigris.bench.accuracy;

import dev.verdigris.cli.nodes.JavaCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs the benchmark in a second JVM, with private network, mount and PID namespaces. No packet can
/// leave them, and the kernel removes their processes, files and devices when that JVM exits. It
/// exits at the end of its standard input, so also if the first JVM is killed.
public final class Isolation {
  /// The option that passes the working directory to the second JVM.
  public static final String OPTION = "--isolated-in";

  /// The first process of the namespaces. It outlives the JVM to thaw the disks, because a process
  /// that waits for a frozen file system cannot be killed.
  private static final String INIT =
      """
      directory=$1; shift
      mount -t tmpfs accuracy "$directory" || exit
      "$@"; status=$?
      for disk in "$directory"/*/disk; do
        mountpoint -q "$disk" && fsfreeze --unfreeze "$disk" 2>/dev/null
      done
      exit $status
      """;

  private Isolation() {}

  /// Runs `main` in the namespaces, and returns its exit code.
  public static int run(Class<?> main, List<String> arguments)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("accuracy");
    directory.toFile().deleteOnExit();
    // A new session keeps the terminal's signals away from the first process.
    var command = new ArrayList<>(List.of("setsid", "--wait", "unshare", "--net", "--pid"));
    command.addAll(List.of("--fork", "--mount-proc", "sh", "-c", INIT, "sh", directory.toString()));
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "--enable-native-access=ALL-UNNAMED",
            "-D" + JavaCommand.LAUNCHER + "=" + System.getProperty(JavaCommand.LAUNCHER),
            "-cp",
            System.getProperty("java.class.path"),
            main.getName()));
    command.addAll(arguments);
    command.add(OPTION + "=" + directory);
    var builder = new ProcessBuilder(command).inheritIO();
    // A killed node would leave its performance counters in /tmp.
    builder.environment().merge("VERDIGRIS_JAVA_OPTS", " -XX:-UsePerfData", String::concat);
    Process isolated = builder.redirectInput(ProcessBuilder.Redirect.PIPE).start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(isolated)));
    return isolated.waitFor();
  }

  /// Must return before the directory is deleted, which would unmount a disk that is still frozen.
  private static void stop(Process isolated) {
    try {
      isolated.getOutputStream().close();
    } catch (IOException _) {
      // It has exited already.
    }
    isolated.onExit().join();
  }

  /// Makes this JVM exit with the one that started it.
  ///
  /// @throws IllegalStateException if the network namespace is not a new one
  public static void enter() throws IOException, InterruptedException {
    if (!execute("ip", "-oneline", "address").isBlank()) {
      throw new IllegalStateException(OPTION + " needs a network namespace without addresses");
    }
    Thread.ofPlatform().daemon().start(Isolation::haltAtEndOfInput);
  }

  private static void haltAtEndOfInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException _) {
      // A broken pipe means the same.
    }
    Runtime.getRuntime().halt(1);
  }

  /// Runs a program in the calling thread's network namespace, and returns its output.
  ///
  /// @throws IOException if it fails; the message includes its output
  static String execute(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " failed:\n" + output);
    }
    return output;
  }
}
