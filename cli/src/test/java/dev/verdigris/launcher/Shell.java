package dev.verdigris.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs the project's shell scripts in a controlled environment with fake JDKs.
final class Shell {
  record Result(int exitCode, String out, String err) {}

  private Shell() {}

  static Path root() {
    var here = Path.of("").toAbsolutePath();
    while (!Files.isRegularFile(here.resolve("verdigris"))) {
      here = here.getParent();
    }
    return here;
  }

  static Result run(Path script, Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    var command = new ArrayList<String>();
    command.add(script.toString());
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/bin:/bin");
    builder.environment().putAll(environment);
    var err = Files.createTempFile("shell", ".err");
    try {
      var process = builder.redirectError(err.toFile()).start();
      process.getOutputStream().close();
      var out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Result(process.waitFor(), out, Files.readString(err));
    } finally {
      Files.delete(err);
    }
  }

  /// Creates a fake JDK with a `release` file, whose `java` executable runs the given shell script.
  static Path jdk(Path home, String version, String java) throws IOException {
    Files.createDirectories(home.resolve("bin"));
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    executable(home.resolve("bin/java"), java);
    executable(home.resolve("bin/javac"), "exit 0");
    return home;
  }

  static void executable(Path file, String script) throws IOException {
    install(file, "#!/bin/sh\n" + script + "\n");
  }

  /// Writes an executable from a child process. If this process opened the file, a child forked by
  /// a concurrent test could inherit the descriptor, and running the file would fail with "Text
  /// file busy".
  static void install(Path program, String text) throws IOException {
    var writer =
        new ProcessBuilder("/bin/sh", "-c", "cat >\"$0\" && chmod 755 \"$0\"", program.toString())
            .start();
    try (var in = writer.getOutputStream()) {
      in.write(text.getBytes(StandardCharsets.UTF_8));
    }
    if (writer.onExit().join().exitValue() != 0) {
      throw new IOException("cannot write " + program);
    }
  }
}
