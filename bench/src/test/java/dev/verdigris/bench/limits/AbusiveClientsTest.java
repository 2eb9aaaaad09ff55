package dev.verdigris.bench.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.harness.Programs;
import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.io.ReservedPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Starts two nodes on loopback that are sized for 512 MiB, and runs abusive clients against one.
/// Each must get a clear error, while another user and replication continue and the node's peak
/// resident memory stays below the cap. `VERDIGRIS_MEMORY_LIMIT_MIB` sets another cap.
@Tag("long")
@Tag("extended")
@Isolated("the limits include time limits")
@EnabledOnOs(OS.LINUX)
class AbusiveClientsTest {
  private static final int CAP_MIB =
      Integer.parseInt(System.getenv().getOrDefault("VERDIGRIS_MEMORY_LIMIT_MIB", "512"));
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String ENDLESS =
      "WITH RECURSIVE c(x) AS (SELECT %d UNION ALL SELECT x + 1 FROM c) SELECT count(*) FROM c";
  private static final String HUGE_VALUES =
      IntStream.range(0, 60)
          .mapToObj(i -> "zeroblob(" + (8_000_000 + i) + ") || ''")
          .collect(Collectors.joining(", "));
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private Node target;
  private Node peer;
  private int lastRow;
  private final List<String> failures = new ArrayList<>();

  @Test
  void abusiveClientsGetErrorsWhileOthersAreServed(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    try (var first = new Node(Programs.verdigris(), directory.resolve("a"), 0);
        var second = new Node(Programs.verdigris(), directory.resolve("b"), first.gossipPort)) {
      target = first;
      peer = second;
      target.awaitReady();
      peer.awaitReady();
      checkAll();
    }
    assertThat(failures).as("failures; the logs are in %s", directory).isEmpty();
  }

  private void checkAll() throws IOException {
    check("endless write", "time limit of 5 s", this::endlessWrite);
    check("eight endless reads", "time limit of 10 s", this::endlessReads);
    check("canceled read", "canceled by an administrator", this::canceledRead);
    check("abandoned live queries", "all stopped", this::abandonedLiveQueries);
    check("oversized query", "memory budget", () -> abuse("queries", "SELECT " + HUGE_VALUES));
    check(
        "oversized write",
        "memory budget",
        () ->
            abuse(
                "transactions", "INSERT INTO t SELECT -1 WHERE length(max(" + HUGE_VALUES + "))"));
    check(
        "oversized live query",
        "memory budget",
        () -> abuse("subscriptions", "SELECT id, " + HUGE_VALUES + " FROM t"));
    check(
        "growing aggregate",
        "memory budget",
        () ->
            abuse(
                "queries",
                "SELECT "
                    + IntStream.range(0, 100)
                        .mapToObj(i -> "group_concat(printf('%.999c', 'x'), '" + i + "')")
                        .collect(Collectors.joining(", "))
                    + " FROM generate_series(1, 9000)"));
    check("template over large rows", "memory budget", this::largeTemplate);
    String list = "[\"SELECT json_group_array(value) FROM json_each(?)\", [[19,55]]]";
    check(
        "list of small numbers",
        "[19,55]",
        () -> target.post("abuser", "queries", list).join().body());
  }

  /// @param abuse returns what the abusive client received
  private void check(String name, String expected, Callable<String> abuse) throws IOException {
    String outcome;
    boolean isGood;
    try {
      outcome = abuse.call();
      isGood = outcome.contains(expected);
      requireService();
    } catch (Exception failure) {
      outcome = failure.toString();
      isGood = false;
    }
    long peakMib = target.peakMib();
    isGood &= peakMib > 0 && peakMib < CAP_MIB;
    if (!isGood) {
      failures.add(name + ", peak " + peakMib + " MiB: " + outcome);
    }
  }

  /// Requires that another user can write and read on both nodes, and that the rows replicate.
  private void requireService() throws Exception {
    for (List<Node> pair : List.of(List.of(target, peer), List.of(peer, target))) {
      lastRow++;
      pair.getFirst().require("transactions", "INSERT INTO t VALUES (" + lastRow + ")");
      String query = "SELECT id FROM t WHERE id = " + lastRow;
      await("replication", () -> pair.getLast().require("queries", query).contains("\"row\""));
    }
  }

  private String abuse(String route, String sql) {
    return error(target.send("abuser", route, sql));
  }

  private static String error(CompletableFuture<HttpResponse<String>> response) {
    return find("\"error\":\"([^\"]*)", response.join().body());
  }

  private String endlessWrite() throws Exception {
    var write = target.send("abuser", "transactions", "INSERT INTO t " + ENDLESS.formatted(1));
    await("the write", () -> write.isDone() || target.statements().contains("writing"));
    requireService();
    return error(write);
  }

  private String endlessReads() throws Exception {
    var reads =
        IntStream.range(0, 8)
            .mapToObj(i -> target.send("abuser", "queries", ENDLESS.formatted(i)))
            .toList();
    await("the reads", () -> target.statements().contains("waiting"));
    target.require("queries", "SELECT count(*) FROM generate_series(1, 100000)");
    if (reads.stream().anyMatch(CompletableFuture::isDone)) {
      throw new IllegalStateException("another user's query waited for the endless ones");
    }
    requireService();
    return reads.stream()
        .map(AbusiveClientsTest::error)
        .distinct()
        .collect(Collectors.joining("; "));
  }

  private String canceledRead() throws Exception {
    var read = target.send("abuser", "queries", ENDLESS.formatted(1));
    await("the read", () -> read.isDone() || target.statements().contains("reading"));
    String id = find("\"id\":\\s*(\\d+)", target.statements());
    target.admin("{\"Statements\":{\"Cancel\":" + id + "}}");
    return error(read);
  }

  private String abandonedLiveQueries() throws Exception {
    var sockets = new ArrayList<Socket>();
    for (int i = 0; i < 4; i++) {
      String body = "\"" + ENDLESS.formatted(i) + " LEFT JOIN t\"";
      var socket = new Socket(InetAddress.getLoopbackAddress(), target.apiPort);
      sockets.add(socket);
      socket
          .getOutputStream()
          .write(
              ("POST /v1/subscriptions HTTP/1.1\r\n"
                      + "host: 127.0.0.1\r\n"
                      + "authorization: Bearer abuser\r\n"
                      + "content-type: application/json\r\n"
                      + "content-length: %d\r\n\r\n"
                      + "%s")
                  .formatted(body.length(), body)
                  .getBytes(StandardCharsets.UTF_8));
    }
    await("the live queries", () -> target.statements().contains("live_query"));
    for (Socket socket : sockets) {
      socket.close();
    }
    await("the end of the live queries", () -> !target.statements().contains("live_query"));
    return target.log().lines().anyMatch(line -> line.matches(".*time limit.*live_query.*"))
        ? "stopped only by the time limit"
        : "all stopped after their clients had disconnected";
  }

  private String largeTemplate() throws Exception {
    // On a slow host, the time limit would stop the template before it reaches the memory budget.
    Path config = target.directory.resolve("node.toml");
    Files.writeString(config, Files.readString(config).replace("read_timeout_secs = 10, ", ""));
    await("the reload", () -> target.log().contains("configuration changed"));
    for (int first = 0; first < 1_500; first += 50) {
      target.require(
          "transactions",
          "INSERT INTO docs SELECT value, hex(zeroblob(50000)) FROM generate_series(%d, %d)"
              .formatted(first + 1, first + 50));
    }
    Files.writeString(
        target.directory.resolve("t.rhai"),
        "<% for r in sql(\"SELECT id, body FROM docs\") { %><%= r.body.len() %><% } %>");
    await("the template's error", () -> target.log().contains("template rendering failed"));
    return find("template rendering failed.*reason=(.*)", target.log());
  }

  private static String find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(r -> r.group(1))
        .findFirst()
        .orElse(text);
  }

  private static void await(String subject, Callable<Boolean> condition) throws Exception {
    if (!Polling.until(() -> isMet(condition), Duration.ofMillis(100), TIMEOUT)) {
      throw new IllegalStateException("timed out waiting for " + subject);
    }
  }

  private static boolean isMet(Callable<Boolean> condition) {
    try {
      return condition.call();
    } catch (Exception failure) {
      throw new IllegalStateException(failure);
    }
  }

  /// A node process with the users `abuser` and `app`, whose tokens equal their names.
  private static final class Node implements AutoCloseable {
    private final List<String> command;
    private final Path directory;
    private final int apiPort;
    private final int gossipPort;
    private final Process process;

    Node(List<String> command, Path directory, int peerPort) throws Exception {
      this.command = command;
      this.directory = Files.createDirectories(directory);
      apiPort = ReservedPort.reserve().number();
      gossipPort = ReservedPort.reserve().number();
      Files.writeString(directory.resolve("t.rhai"), "empty");
      Files.writeString(
          directory.resolve("schema.sql"),
          """
          CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);
          CREATE TABLE docs (id INTEGER NOT NULL PRIMARY KEY, body TEXT);
          """);
      Files.writeString(
          directory.resolve("node.toml"),
          """
          db = { path = "%1$s/db.sqlite", schema_paths = ["%1$s/schema.sql"] }
          api = { addr = "127.0.0.1:%2$d" }
          admin = { path = "%1$s/admin.sock" }
          gossip = { addr = "127.0.0.1:%3$d", bootstrap = [%4$s], plaintext = true }
          limits = { read_timeout_secs = 10, write_timeout_secs = 5 }
          templates = [{ source = "%1$s/t.rhai", target = "%1$s/t.txt" }]
          """
                  .formatted(
                      directory,
                      apiPort,
                      gossipPort,
                      peerPort == 0 ? "" : "\"127.0.0.1:" + peerPort + "\"")
              + user("abuser")
              + user("app"));
      ProcessBuilder agent = builder("agent").redirectOutput(directory.resolve("log").toFile());
      agent.environment().put("VERDIGRIS_MEMORY_LIMIT_MIB", Integer.toString(CAP_MIB));
      process = agent.start();
    }

    private static String user(String name) throws Exception {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
      return "[[access.users]]\nname = \"%s\"\nrole = \"write\"\ntokens = [\"sha256:%s\"]\n"
          .formatted(name, HexFormat.of().formatHex(hash));
    }

    private ProcessBuilder builder(String... arguments) {
      var words = new ArrayList<>(command);
      words.addAll(List.of("-c", directory.resolve("node.toml").toString()));
      words.addAll(List.of(arguments));
      return new ProcessBuilder(words).redirectErrorStream(true);
    }

    void awaitReady() throws Exception {
      await("the node's start", () -> !process.isAlive() || log().contains("ready actor="));
      if (!process.isAlive()) {
        throw new IllegalStateException("the node did not start:\n" + log());
      }
    }

    String log() throws IOException {
      return new String(Files.readAllBytes(directory.resolve("log")), StandardCharsets.UTF_8);
    }

    /// Sends a request to the admin socket, and returns the first frame of the reply.
    String admin(String request) throws IOException {
      try (var socket =
          SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("admin.sock")))) {
        byte[] json = request.getBytes(StandardCharsets.UTF_8);
        socket.write(
            ByteBuffer.allocate(Integer.BYTES + json.length).putInt(json.length).put(json).flip());
        var reply = new DataInputStream(Channels.newInputStream(socket));
        return new String(reply.readNBytes(reply.readInt()), StandardCharsets.UTF_8);
      }
    }

    String statements() throws IOException {
      return admin("{\"Statements\":\"List\"}");
    }

    /// Returns 0 if the process has ended.
    long peakMib() throws IOException {
      Path status = Path.of("/proc/" + process.pid() + "/status");
      return process.isAlive()
          ? Long.parseLong(find("VmHWM:\\s*(\\d+)", Files.readString(status))) >> 10
          : 0;
    }

    /// Runs a statement as the well-behaved user, and returns the response.
    String require(String route, String sql) {
      HttpResponse<String> response = send("app", route, sql).join();
      if (response.statusCode() != 200 || response.body().contains("\"error\"")) {
        throw new IllegalStateException("another user got " + response.body());
      }
      return response.body();
    }

    /// @param sql without double quotes or backslashes
    CompletableFuture<HttpResponse<String>> send(String user, String route, String sql) {
      String text = "\"" + sql + "\"";
      return post(user, route, route.equals("transactions") ? "[" + text + "]" : text);
    }

    CompletableFuture<HttpResponse<String>> post(String user, String route, String body) {
      return HTTP.sendAsync(
              HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + apiPort + "/v1/" + route))
                  .header("authorization", "Bearer " + user)
                  .header("content-type", "application/json")
                  .POST(BodyPublishers.ofString(body))
                  .build(),
              BodyHandlers.ofString())
          .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }
}
