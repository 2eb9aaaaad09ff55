package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.nodes.JavaCommand;
import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs `agent --dev` as a child process.
final class DevProcess implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  final Path directory;
  final String api;
  private final Map<String, String> environment;
  private Process process;

  /// @param directory the working directory, which receives the schema and the data
  DevProcess(Path directory) throws IOException, InterruptedException {
    this(directory, Map.of());
  }

  DevProcess(Path directory, Map<String, String> environment)
      throws IOException, InterruptedException {
    this.directory = directory;
    this.environment = environment;
    api = "127.0.0.1:" + ReservedPort.reserve().number();
    Files.createDirectory(directory.resolve("schema"));
    Files.writeString(
        directory.resolve("schema/tables.sql"),
        """
        CREATE TABLE things (
            id INTEGER NOT NULL PRIMARY KEY, name TEXT, weight REAL, data BLOB
        );
        CREATE TABLE watched (id INTEGER NOT NULL PRIMARY KEY, name TEXT);
        """);
    process = startAndAwaitReady();
  }

  private Process startAndAwaitReady() throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder(
                JavaCommand.with(List.of("agent", "--dev", "--until-eof", "--api-addr", api)))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile());
    builder.environment().put("VERDIGRIS__GOSSIP__BIND_ADDR", "127.0.0.1:0");
    builder.environment().putAll(environment);
    Process child = builder.start();
    String ready = "The web console is at http://" + api + "/ui\n";
    Polling.until(
        () -> log().contains(ready) || !child.isAlive(), Duration.ofMillis(20), START_TIMEOUT);
    assertThat(log()).contains(ready);
    return child;
  }

  Process process() {
    return process;
  }

  /// Kills the node and starts it again with the same data.
  void restart() throws IOException, InterruptedException {
    close();
    process = startAndAwaitReady();
  }

  String adminSocket() {
    return directory.resolve("verdigris-data/admin.sock").toString();
  }

  /// Runs `exec` against the node.
  ///
  /// @return the command's output
  String exec(String... arguments) {
    var all = new ArrayList<>(List.of("exec", "--api-addr", api));
    all.addAll(List.of(arguments));
    var cli = new Cli();
    assertThat(cli.execute(all.toArray(String[]::new))).as(cli.err()).isZero();
    return cli.out();
  }

  private String log() {
    try {
      return Files.readString(directory.resolve("log"));
    } catch (IOException _) {
      return "";
    }
  }

  /// Kills the node.
  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }
}
