package dev.verdigris.documentation;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What the documents take for granted: a folder with a node, its tables and some files.
final class World implements AutoCloseable {
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long LOOK_MILLIS = 50;

  private static final Pattern JOINED = Pattern.compile("Other nodes join it at (\\S+)\\.");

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

  private final Path folder;
  private final Path verdigris;
  private final String shell;
  private final int port;

  /// Of the ports in the README, all but the last digit.
  private final int manyPorts = ThreadLocalRandom.current().nextInt(1_000, 3_200);

  private final List<Process> nodes = new ArrayList<>();

  /// Where the first node of them is joined.
  private String gossip = "";

  private String page = "";

  /// @param verdigris the launcher of a distribution
  World(Path folder, Path verdigris, String shell) throws IOException {
    this.folder = folder;
    this.verdigris = verdigris;
    this.shell = shell;
    for (Map.Entry<String, String> file : FILES.entrySet()) {
      Path path = folder.resolve(file.getKey());
      Files.createDirectories(path.resolveSibling(""));
      Files.writeString(path, file.getValue());
    }
    Files.createDirectory(folder.resolve("backups"));
    Files.createSymbolicLink(folder.resolve("verdigris"), verdigris);
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
  }

  /// @return what is wrong with the block; empty if nothing is
  String run(Block block) throws IOException, InterruptedException {
    if (!block.page().equals(page)) {
      page = block.page();
      stopNodes(1);
    }
    if (block.when() == Block.When.STOPPED) {
      stopNodes(0);
    } else if (block.when() == Block.When.NODE) {
      if (!block.commands().contains("--api-addr")) {
        stopNodes(0);
        Path data = folder.resolve("verdigris-data");
        if (Files.exists(data)) {
          Files.move(data, Files.createTempDirectory(folder, "former").resolve("data"));
        }
      }
      startNode(block.commands());
      return "";
    } else if (nodes.isEmpty()) {
      startNode("verdigris agent --dev\n");
    }
    boolean isEndless = block.when() == Block.When.ENDLESS;
    Path output = folder.resolve("output");
    Process run =
        process(List.of(shell, "-e", "-c", here(block.commands())))
            .redirectOutput(output.toFile())
            .redirectErrorStream(true)
            .start();
    run.getOutputStream().close();
    long start = System.nanoTime();
    boolean ended = false;
    while (!ended
        && System.nanoTime() - start < PATIENCE_NANOS
        && !(isEndless && isAnswered(block, Files.readString(output)))) {
      ended = run.waitFor(LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }
    if (!ended) {
      run.descendants().forEach(ProcessHandle::destroy);
      run.destroy();
      run.waitFor();
    }
    String said = Files.readString(output);
    if (isEndless) {
      return !ended && isAnswered(block, said)
          ? ""
          : "ended by itself, or was not answered: " + said;
    }
    return ended && run.exitValue() == 0 && !said.contains("\"error\":")
        ? ""
        : (ended ? "exit " + run.exitValue() : "did not end") + ": " + said;
  }

  /// Without a row to tell, all that curl has is the status.
  private static boolean isAnswered(Block block, String said) {
    return block.commands().startsWith("curl") ? said.contains(" 200 OK") : !said.isBlank();
  }

  /// The same with the addresses and folders of this world.
  private String here(String commands) {
    return commands
        .replace("agent --dev\n", "agent --dev --api-addr 127.0.0.1:8080\n")
        .replace("agent --dev", "agent --dev --until-eof")
        .replace("127.0.0.1:8787", gossip)
        .replace("127.0.0.1:8080", "127.0.0.1:" + port)
        .replace("node-7:8080", "127.0.0.1:" + port)
        .replace("127.0.0.1:808", "127.0.0.1:" + manyPorts)
        .replace("127.0.0.1:900", "127.0.0.1:" + (manyPorts + 1))
        .replace("grep -q 9001", "grep -q " + (manyPorts + 1) + "1")
        .replace("/backups/", folder + "/backups/");
  }

  private ProcessBuilder process(List<String> command) {
    ProcessBuilder process = new ProcessBuilder(command).directory(folder.toFile());
    Map<String, String> environment = process.environment();
    environment.put("PATH", folder + File.pathSeparator + environment.get("PATH"));
    environment.put("HOME", folder.toString());
    environment.put("VERDIGRIS_API_ADDR", "127.0.0.1:" + port);
    environment.put("VERDIGRIS_ADMIN_PATH", folder.resolve("verdigris-data/admin.sock").toString());
    environment.put("name", "web");
    return process;
  }

  /// One after the other in all worlds: a node takes another port if the usual one is in use,
  /// which two that start at once do not see.
  private void startNode(String commands) throws IOException, InterruptedException {
    synchronized (World.class) {
      startAlone(commands);
    }
  }

  private void startAlone(String commands) throws IOException, InterruptedException {
    Process node =
        process(List.of(shell, "-e", "-c", here(commands))).redirectErrorStream(true).start();
    nodes.add(node);
    // It introduces itself when it serves.
    var said = new StringBuilder();
    var lines = node.inputReader();
    Matcher joined = JOINED.matcher("");
    while (!joined.find()) {
      String line = lines.readLine();
      if (line == null) {
        throw new IOException("no node: exit " + node.waitFor() + ": " + said);
      }
      said.append(line).append('\n');
      joined = JOINED.matcher(line);
    }
    if (nodes.size() == 1) {
      gossip = joined.group(1);
    }
    Thread.ofPlatform().daemon().start(() -> lines.lines().forEach(_ -> {}));
  }

  /// Stops all but the first few.
  private void stopNodes(int left) throws IOException, InterruptedException {
    while (nodes.size() > left) {
      Process node = nodes.removeLast();
      node.getOutputStream().close();
      node.waitFor();
    }
  }

  @Override
  public void close() throws IOException {
    try {
      stopNodes(0);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
