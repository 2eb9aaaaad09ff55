package dev.verdigris.documentation;

import dev.verdigris.io.ReservedPort;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs shell blocks in a directory with the development node, tables and files that the manual
/// assumes. The fixed ports in the blocks are replaced by free ones.
final class ShellSandbox implements AutoCloseable {
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long POLL_MILLIS = 50;

  /// Matches the line that a development node prints once it is ready.
  private static final Pattern GOSSIP_ADDRESS =
      Pattern.compile("Other nodes .*?(127\\.0\\.0\\.1:\\d+)");

  private static final Map<String, String> FILES =
      Map.of(
          "schema/apps.sql",
              """
              CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, host TEXT, port INTEGER);
              """,
          "schema/tables.sql",
              """
              CREATE TABLE services (id INTEGER NOT NULL PRIMARY KEY, name TEXT);
              CREATE TABLE service (id INTEGER NOT NULL PRIMARY KEY, port INTEGER);
              CREATE TABLE tests (id INTEGER NOT NULL PRIMARY KEY, text TEXT);
              """,
          ".curlrc", "silent\nshow-error\nfail\nverbose\n",
          "report.sql", "SELECT name, port FROM apps ORDER BY name;",
          "changes.sql", "UPDATE apps SET port = port + 1; DELETE FROM apps WHERE port > 90;");

  private final Path directory;
  private final String shell;
  private final String firstApiAddress;
  private final String secondApiAddress;
  private final List<Process> nodes = new ArrayList<>();

  private String firstGossipAddress = "";
  private Path currentPage = Path.of("");

  ShellSandbox(Path directory, Path launcher, String shell) throws IOException {
    this.directory = directory;
    this.shell = shell;
    for (Map.Entry<String, String> file : FILES.entrySet()) {
      Path path = directory.resolve(file.getKey());
      Files.createDirectories(path.resolveSibling(""));
      Files.writeString(path, file.getValue());
    }
    Files.createDirectory(directory.resolve("backups"));
    Files.createSymbolicLink(directory.resolve("verdigris"), launcher);
    firstApiAddress = "127.0.0.1:" + ReservedPort.reserve().number();
    secondApiAddress = "127.0.0.1:" + ReservedPort.reserve().number();
  }

  /// Runs a block, and returns a description of its failure, if any.
  Optional<String> run(ShellBlock block) throws IOException, InterruptedException {
    if (!block.page().equals(currentPage)) {
      currentPage = block.page();
      if (nodes.size() > 1) { // Without its peer, the default node would be isolated.
        discardDefaultNode();
      }
    }
    if (block.kind() == ShellBlock.Kind.STARTS_NODE) {
      if (!block.commands().contains("--api-addr")) {
        discardDefaultNode();
      }
      startNode(block.commands());
      return Optional.empty();
    }
    if (block.kind() == ShellBlock.Kind.NODE_STOPPED) {
      stopNodes();
    } else if (nodes.isEmpty()) {
      startNode("verdigris agent --dev\n");
    }
    return execute(block);
  }

  private Optional<String> execute(ShellBlock block) throws IOException, InterruptedException {
    boolean isEndless = block.kind() == ShellBlock.Kind.ENDLESS;
    Path outputFile = directory.resolve("output");
    Process process = shellProcess(block.commands()).redirectOutput(outputFile.toFile()).start();
    process.getOutputStream().close();
    long start = System.nanoTime();
    boolean exited = false;
    while (!exited
        && System.nanoTime() - start < TIMEOUT_NANOS
        && !(isEndless && hasResponded(block, Files.readString(outputFile)))) {
      exited = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    if (!exited) {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
      process.waitFor();
    }
    String output = Files.readString(outputFile);
    if (isEndless) {
      return !exited && hasResponded(block, output)
          ? Optional.empty()
          : Optional.of("exited early or printed nothing: " + output);
    }
    return exited && process.exitValue() == 0 && !output.contains("\"error\":")
        ? Optional.empty()
        : Optional.of((exited ? "exit code " + process.exitValue() : "timed out") + ": " + output);
  }

  /// A stream may have no events to print, so for curl the status line counts as the response.
  private static boolean hasResponded(ShellBlock block, String output) {
    return block.commands().startsWith("curl") ? output.contains(" 200 OK") : !output.isBlank();
  }

  /// Substitutes the addresses and directories of this sandbox.
  private String localize(String commands) {
    return commands
        .replace("agent --dev\n", "agent --dev --api-addr 127.0.0.1:8080\n")
        .replace("agent --dev", "agent --dev --until-eof")
        .replace("127.0.0.1:8787", firstGossipAddress)
        .replace("127.0.0.1:8080", firstApiAddress)
        .replace("node-7:8080", firstApiAddress)
        .replace("127.0.0.1:8081", secondApiAddress)
        .replace("/backups/", directory + "/backups/");
  }

  private ProcessBuilder shellProcess(String commands) {
    var builder =
        new ProcessBuilder(shell, "-e", "-c", localize(commands))
            .directory(directory.toFile())
            .redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.put("PATH", directory + File.pathSeparator + environment.get("PATH"));
    environment.put("HOME", directory.toString());
    environment.put("VERDIGRIS_API_ADDR", firstApiAddress);
    environment.put(
        "VERDIGRIS_ADMIN_PATH", directory.resolve("verdigris-data/admin.sock").toString());
    return builder;
  }

  private void startNode(String commands) throws IOException, InterruptedException {
    ProcessBuilder builder = shellProcess(commands);
    builder.environment().put("VERDIGRIS__GOSSIP__BIND_ADDR", "127.0.0.1:0");
    Process node = builder.start();
    nodes.add(node);
    var output = new StringBuilder();
    var reader = node.inputReader();
    Matcher ready = GOSSIP_ADDRESS.matcher("");
    while (!ready.find()) {
      String line = reader.readLine();
      if (line == null) {
        throw new IOException("the node exited with code " + node.waitFor() + ": " + output);
      }
      output.append(line).append('\n');
      ready = GOSSIP_ADDRESS.matcher(line);
    }
    if (nodes.size() == 1) {
      firstGossipAddress = ready.group(1);
    }
    // The node would block once the pipe is full.
    Thread.ofPlatform().daemon().start(() -> reader.lines().forEach(_ -> {}));
  }

  private void discardDefaultNode() throws IOException, InterruptedException {
    stopNodes();
    Path data = directory.resolve("verdigris-data");
    if (Files.exists(data)) {
      Files.move(data, Files.createTempDirectory(directory, "discarded").resolve("data"));
    }
  }

  /// Stops all nodes by closing their standard input.
  private void stopNodes() throws IOException, InterruptedException {
    while (!nodes.isEmpty()) {
      Process node = nodes.removeLast();
      node.getOutputStream().close();
      node.waitFor();
    }
  }

  @Override
  public void close() throws IOException {
    try {
      stopNodes();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
