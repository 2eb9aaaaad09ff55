package dev.verdigris.bench.harness;

import dev.verdigris.cli.nodes.JavaCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Runs Verdigris and other programs.
public final class Programs {
  private Programs() {}

  /// Returns the command line of this build. Unlike the nodes of [JavaCommand], measured nodes run
  /// with the C2 JIT compiler.
  public static List<String> verdigris(String... arguments) {
    String launcher = System.getProperty(JavaCommand.LAUNCHER);
    return launcher == null
        ? JavaCommand.with(List.of(arguments))
        : Stream.concat(Stream.of(launcher), Stream.of(arguments)).toList();
  }

  /// Returns the command line that runs an agent of any build.
  public static List<String> agent(List<String> program, Path config) {
    return Stream.concat(program.stream(), Stream.of("agent", "--config", config.toString()))
        .toList();
  }

  /// Waits for a process that reads no input, and returns its standard output.
  ///
  /// @throws IOException if it fails; the message includes `command` and the output
  public static String output(Process process, List<String> command)
      throws IOException, InterruptedException {
    process.getOutputStream().close();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " failed:\n" + printed);
    }
    return printed;
  }
}
