package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.agent.NodeLauncher;
import dev.verdigris.cli.nodes.JavaCommand;
import dev.verdigris.cli.service.ServiceManager;
import dev.verdigris.cli.support.ApiAddress;
import dev.verdigris.cli.support.CliEnvironment;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.DevNode;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigSource;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a node started with `agent --dev` and the commands that connect to it.
@Order(2)
@Tag("long")
class DevNodeTest {
  /// Shared by all tests that change nothing but its rows.
  private static DevProcess node;

  private final Cli cli = new Cli();

  @BeforeAll
  static void startNode(@TempDir Path directory) throws IOException, InterruptedException {
    node = new DevProcess(directory);
  }

  @AfterAll
  static void kill() {
    node.close();
  }

  @Test
  void queryPrintsRowsInExactListFormat() {
    assertThat(
            node.exec(
                "INSERT INTO things VALUES (1, 'a|b', 1.0, x'00FF'), " + "(2, NULL, 2.5e-8, x'')"))
        .isEqualTo(" INFO verdigris: Rows affected: 2\n");
    assertThat(node.exec("INSERT INTO things (id, name) VALUES (3, ?)", "--param", "ü"))
        .isEqualTo(" INFO verdigris: Rows affected: 1\n");
    var query = new Cli();
    assertThat(
            query.execute(
                "query", "--columns", "--api-addr", node.api, "SELECT * FROM things ORDER BY id"))
        .isZero();
    assertThat(query.out())
        .isEqualTo(
            """
            id|name|weight|data
            1|a|b|1|x'00ff'
            2||0.000000025|x''
            3|ü||
            """);
    var timed = new Cli();
    assertThat(
            timed.execute(
                "query",
                "--timer",
                "--api-addr",
                node.api,
                "--param",
                "3",
                "SELECT id FROM things WHERE id = CAST(? AS INTEGER)"))
        .isZero();
    assertThat(timed.out()).matches("3\ntime: 0(\\.\\d+)?s\n");
  }

  @Test
  void logLinesGoToStandardErrorUnlessCorrosionCompat() {
    String[] arguments = {"sync", "generate", "--admin-path", node.adminSocket()};
    assertThat(cli.execute(arguments)).isZero();
    assertThat(cli.err()).startsWith(" INFO verdigris::admin: ").hasLineCount(1);
    var compat = new Cli();
    assertThat(
            compat.execute(
                Stream.concat(Stream.of("--corrosion-compat"), Stream.of(arguments))
                    .toArray(String[]::new)))
        .isZero();
    assertThat(compat.out()).matches("(?s) INFO corrosion::admin: [^\n]+\n\\{\n.*");
    assertThat(compat.err()).isEmpty();
    assertThat(node.exec("--corrosion-compat", "DELETE FROM things WHERE id < 0"))
        .isEqualTo(" INFO corrosion: Rows affected: 0\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsPipedSqlWithByteOrderMark(String charset) throws IOException {
    String sql = "\ufeff-- who?\r\nSELECT 'Z\u00fcrich'\r\n";
    for (String[] operand : new String[][] {{}, {"-"}}) {
      var query = new Cli();
      assertThat(
              query.executeWithInput(
                  sql.getBytes(Charset.forName(charset)),
                  Stream.concat(Stream.of("query", "--api-addr", node.api), Stream.of(operand))
                      .toArray(String[]::new)))
          .as(query.err())
          .isZero();
      assertThat(query.out()).isEqualTo("Z\u00fcrich\n");
    }
  }

  @Test
  void rejectsEmptyOrMisencodedStandardInput() throws IOException {
    var latin1 = new Cli();
    assertThat(
            latin1.executeWithInput(
                "SELECT 'Z\u00fcrich'".getBytes(StandardCharsets.ISO_8859_1),
                "exec",
                "--api-addr",
                node.api))
        .isEqualTo(1);
    assertThat(latin1.err())
        .contains("the standard input line 1 contains invalid UTF-8", "as UTF-8");
    assertThat(cli.executeWithInput(new byte[0], "query", "--api-addr", node.api)).isEqualTo(1);
    assertThat(cli.err()).contains("there is no SQL on standard input");
  }

  @Test
  void failsWhenOutputCannotBeWritten() throws IOException, InterruptedException {
    Path full = Path.of("/dev/full");
    assumeTrue(Files.exists(full));
    Process query =
        new ProcessBuilder(JavaCommand.with(List.of("query", "--api-addr", node.api, "SELECT 1")))
            .redirectOutput(full.toFile())
            .start();
    assertThat(new String(query.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
        .startsWith("verdigris: cannot write the output: ");
    assertThat(query.waitFor()).isEqualTo(1);
  }

  @Test
  void failsWhenNodeRejectsStatement() {
    assertThat(cli.execute("exec", "--api-addr", node.api, "INSERT INTO absent VALUES (1)"))
        .isEqualTo(1);
    assertThat(cli.execute("query", "--api-addr", node.api, "SELEC 1")).isEqualTo(1);
    assertThat(cli.out()).isEmpty();
    assertThat(cli.err()).contains("no such table: absent", "syntax error").hasLineCount(2);
  }

  @Test
  void adminOutputIsJsonAfterAtMostOneBlankLine() {
    String socket = node.adminSocket();
    assertThat(cli.execute("sync", "generate", "--admin-path", socket)).isZero();
    List<String> lines = cli.out().lines().toList();
    assertThat(lines.getFirst()).as("the line that scripts written for Corrosion skip").isEmpty();
    assertThat(lines.get(1)).isEqualTo("{");
    assertThat(lines.get(2)).startsWith("  \"actor_id\": \"");
    assertThat(lines.getLast()).isEqualTo("}");
    var members = new Cli();
    assertThat(members.execute("cluster", "members", "--admin-path", socket)).isZero();
    assertThat(members.out()).as("a single node has no peers").isEmpty();
    assertThat(members.err()).as("hints need a terminal").isEmpty();
  }

  @Test
  void watchStreamsChangesUntilTerminated() throws IOException, InterruptedException {
    String sql = "SELECT name FROM watched";
    Process watching =
        new ProcessBuilder(
                JavaCommand.with(List.of("query", "--watch", "--api-addr", node.api, sql)))
            .start();
    try (var lines =
        new BufferedReader(
            new InputStreamReader(watching.getInputStream(), StandardCharsets.UTF_8))) {
      assertThat(lines.readLine()).isEqualTo("{\"columns\":[\"name\"]}");
      assertThat(lines.readLine()).isEqualTo("{\"eoq\":{\"change_id\":0}}");
      node.exec("INSERT INTO watched VALUES (1, 'a')");
      assertThat(lines.readLine()).isEqualTo("{\"change\":[\"insert\",1,[\"a\"],1]}");

      String socket = node.adminSocket();
      var list = new Cli();
      assertThat(list.execute("subs", "list", "--admin-path", socket)).isZero();
      assertThat(list.out()).contains("\"sql\": \"" + sql + "\"", "\"followers\": 1");
      String hash = list.out().replaceAll("(?s).*\"hash\": \"(\\w+)\".*", "$1");
      var info = new Cli();
      assertThat(info.execute("subs", "info", "--hash", hash, "--admin-path", socket)).isZero();
      assertThat(info.out()).contains("\"last_change_id\": 1,");
      assertThat(cli.execute("subs", "info", "--admin-path", socket)).isEqualTo(1);
      assertThat(cli.err()).contains("specify hash or id");

      // Send SIGTERM, because a process that a shell started in the background ignores SIGINT.
      watching.toHandle().destroy();
      assertThat(lines.readLine()).isNull();
    }
    assertThat(watching.waitFor()).as("128 + SIGTERM").isEqualTo(143);
    assertThat(watching.getErrorStream().readAllBytes()).isEmpty();
  }

  @Test
  void subscriberResumesAfterNodeIsKilled(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (var separateNode = new DevProcess(directory);
        Subscription names =
            new VerdigrisClient(URI.create("http://" + separateNode.api), null)
                .subscribe(Statement.of("SELECT name FROM things"))) {
      Iterator<LiveEvent> events = names.iterator();
      assertThat(events.next()).isInstanceOf(LiveEvent.Start.class);
      assertThat(events.next()).isEqualTo(new LiveEvent.Complete(0));
      separateNode.exec("INSERT INTO things (id, name) VALUES (1, 'before')");
      assertThat(events.next()).isEqualTo(inserted("before", 1));
      separateNode.restart();
      separateNode.exec("INSERT INTO things (id, name) VALUES (2, 'after')");
      assertThat(events.next()).isEqualTo(inserted("after", 2));
    }
  }

  private static LiveEvent inserted(String name, long number) {
    return new LiveEvent.Change(LiveEvent.Kind.INSERT, number, List.of(name), number);
  }

  @Test
  void nodeHasPrivateDataDirectoryAndExitsOnEof(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (var separateNode = new DevProcess(directory)) {
      assertThat(
              PosixFilePermissions.toString(
                  Files.getPosixFilePermissions(directory.resolve("verdigris-data"))))
          .isEqualTo("rwx------");
      separateNode.process().getOutputStream().close();
      assertThat(separateNode.process().waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(separateNode.process().exitValue()).isZero();
    }
  }

  @Test
  void vacuumRunsOnRunningNodeAndValidatesMaxWait() {
    String[] socket = {"--admin-path", node.adminSocket()};
    assertThat(cli.execute("db", "vacuum", socket[0], socket[1])).as(cli.err()).isZero();
    assertThat(cli.out())
        .matches(
            " INFO verdigris::admin: the database file was \\d+ MiB"
                + ".* \\d+ MiB; writes waited for .* s\n");
    assertThat(cli.execute("db", "vacuum", "--max-wait", "0", socket[0], socket[1])).isEqualTo(2);
  }

  @Test
  void changesLogFilterAtRuntime() {
    String[] socket = {"--admin-path", node.adminSocket()};
    assertThat(cli.execute("log", "set", "http=debug", socket[0], socket[1])).isZero();
    assertThat(cli.out()).isEqualTo(" INFO verdigris::admin: the log filter is http=debug\n");
    assertThat(cli.execute("log", "set", "warn,inof", socket[0], socket[1])).isEqualTo(1);
    assertThat(cli.out()).contains("the log filter is warn\n");
    assertThat(cli.err()).contains("ignored invalid directives: \"inof\" is neither a level");
    assertThat(cli.execute("log", "reset", socket[0], socket[1])).isZero();
    assertThat(cli.out()).endsWith("the log filter is info\n");
  }

  @Test
  void findsDevNodeInWorkingDirectoryOnAnyPort(@TempDir Path other) throws IOException {
    Path absent = other.resolve("config.toml");
    VerdigrisClient found =
        new Target(new CliEnvironment(absent, node.directory, Map.of()), null, null, null, null)
            .api();
    assertThat(
            found
                .transact(List.of(Statement.of("DELETE FROM watched WHERE id < 0")), null)
                .rowsAffected())
        .containsExactly(0L);

    Files.createDirectory(other.resolve("verdigris-data"));
    var stopped = new Target(new CliEnvironment(absent, other, Map.of()), null, null, null, null);
    assertThatThrownBy(stopped::api)
        .as("must not fall back to a node in another directory")
        .isInstanceOf(CommandFailedException.class)
        .hasMessageStartingWith("no node is running in this directory");
  }

  @Test
  void prefixedVariablesConfigureDevNodeUnlessOverriddenByOption(@TempDir Path directory)
      throws IOException {
    Config config =
        DevNode.config(
            directory,
            Map.of(
                "VERDIGRIS__GOSSIP__BOOTSTRAP",
                "127.0.0.1:1",
                "CORROSION__GOSSIP__ADDR",
                "127.0.0.1:2",
                "GOSSIP__MEMBER_ID",
                "3",
                "VERDIGRIS__API__ADDR",
                "127.0.0.1:4"),
            List.of(new ConfigSource.Option("api.bind_addr", "127.0.0.1:5", "--api-addr")));
    assertThat(config.gossip().bootstrap()).hasToString("[127.0.0.1:1]");
    assertThat(config.gossip().bindAddr().getPort()).isEqualTo(2);
    assertThat(config.gossip().memberId())
        .as("an unprefixed variable may belong to another program")
        .isNull();
    assertThat(config.api().bindAddrs().getFirst().getPort()).isEqualTo(5);
  }

  @Test
  void reloadFindsSchemaDirectoryCreatedAfterStartup(@TempDir Path directory)
      throws IOException, AgentException, InterruptedException {
    Config config =
        DevNode.config(
            directory,
            Map.of("VERDIGRIS__GOSSIP__BIND_ADDR", "127.0.0.1:0"),
            List.of(new ConfigSource.Option("api.bind_addr", "127.0.0.1:0", "--api-addr")));
    try (Agent _ = Agent.start(config)) {
      Files.createDirectory(directory.resolve("schema"));
      Files.writeString(
          directory.resolve("schema/a.sql"), "CREATE TABLE a (id INTEGER NOT NULL PRIMARY KEY);");
      assertThat(cli.execute("reload", "--admin-path", DevNode.adminSocket(directory).toString()))
          .as(cli.err())
          .isZero();
      assertThat(cli.out()).contains("schema applied, changed: a");
    }
  }

  @Test
  void retriesWithAnotherGossipPortWhenPortIsTaken(@TempDir Path directory)
      throws IOException, AgentException, InterruptedException {
    String variable = "VERDIGRIS__GOSSIP__BIND_ADDR";
    var context =
        new CliEnvironment(
            directory.resolve("config.toml"), directory, Map.of(variable, "127.0.0.1:0"));
    var launcher =
        new NodeLauncher(
            new Target(context, null, ApiAddress.parse("127.0.0.1:0"), null, null),
            true,
            false,
            null);
    try (var other = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1"))) {
      Config initialConfig =
          DevNode.config(
              directory,
              Map.of(variable, "127.0.0.1:" + other.getLocalPort()),
              List.of(new ConfigSource.Option("api.bind_addr", "127.0.0.1:0", "--api-addr")));
      try (Agent agent =
          launcher.startAtFreePort(initialConfig, ServiceManager.fromEnvironment(Map.of()))) {
        assertThat(agent.gossipAddress().getPort()).isNotEqualTo(other.getLocalPort());
      }
    }
  }

  @Test
  void reportsApiPortInUse() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      String address = "127.0.0.1:" + taken.getLocalPort();
      Process second =
          new ProcessBuilder(JavaCommand.with(List.of("agent", "--dev", "--api-addr", address)))
              .directory(node.directory.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(second.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(output).contains("cannot serve HTTP at " + address, "--api-addr");
    }
  }
}
