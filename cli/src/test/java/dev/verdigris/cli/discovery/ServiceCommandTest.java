package dev.verdigris.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.discovery.admin.InstanceReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `verdigris service` against a node that has no discovery listener.
class ServiceCommandTest {
  @TempDir private static Path directory;
  private static Agent agent;

  private static Config config(String name, String discovery) {
    return Config.parse(
        """
        db.path = '%1$s/%2$s/state.db'
        db.ddl = 'refuse'
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        admin.uds_path = '%1$s/%2$s.sock'
        %3$s
        """
            .formatted(directory, name, discovery),
        "verdigris.toml",
        Map.of());
  }

  @BeforeAll
  static void startNode() throws Exception {
    agent =
        Agent.start(
            config(
                "a",
                """
                [discovery]
                node_name = 'a'
                advertise_addr = '10.0.0.1'
                dns_addr = []
                consul_api_addr = []
                [[discovery.services]]
                name = 'db'
                port = 5432
                meta = ['version=17']
                check.ttl = '1h'
                """));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> new Cli().execute(arguments("a", "list")) == 0);
  }

  @AfterAll
  static void stopNode() {
    agent.close();
  }

  private static String[] arguments(String node, String line) {
    return Stream.concat(
            Stream.of("--admin-path", directory.resolve(node + ".sock").toString(), "service"),
            Stream.of(line.split(" ")))
        .toArray(String[]::new);
  }

  private static String run(String line) {
    var cli = new Cli();
    assertThat(cli.execute(arguments("a", line))).as(cli.err()).isZero();
    return cli.out();
  }

  private static boolean changes(String line) {
    var cli = new Cli();
    assertThat(cli.execute(arguments("a", line))).as(cli.err()).isZero();
    return cli.err().lines().noneMatch("Nothing changed."::equals);
  }

  @Test
  void repeatedCommandReportsThatNothingChanged() {
    assertThat(changes("register --name again --port 80 --ttl 1h")).isTrue();
    assertThat(changes("register --name again --port 80 --ttl 1h")).isFalse();
    assertThat(changes("register --name again --port 80 --ttl 2h")).isTrue();
    assertThat(changes("register --name again --port 80")).isTrue();
    assertThat(changes("deregister again --if-exists")).isTrue();
    assertThat(changes("deregister again --if-exists")).isFalse();
    assertThat(new Cli().execute(arguments("a", "deregister again"))).isOne();
  }

  @Test
  void listsServiceFromTheConfiguration() {
    assertThat(run("list db"))
        .containsPattern("db .* a .* 10.0.0.1:5432 .* critical .* no result yet");
    assertThat(run("list db --json")).contains("\"version\": \"17\"", "\"id\": \"service:db\"");
  }

  @Test
  void registersTakesOutOfServiceAndDeregisters() {
    assertThat(run("register --name web --id w1 --address ::1 --port 80 --tag a --tag b"))
        .contains("registered service w1 on node a");
    assertThat(run("list web")).containsPattern("w1 .* \\[::1]:80 .* a,b .* passing");

    run("maintenance on w1 --reason deploy");
    assertThat(run("list web"))
        .containsPattern("critical .* left out: it is in maintenance: deploy");
    run("maintenance off w1");
    assertThat(run("list web")).contains("passing");

    run("deregister w1");
    assertThat(run("list web")).isEmpty();
    assertThat(run("history web --since 7d --node a"))
        .containsSubsequence(
            "entered  web/w1 on a: it was registered",
            "left     web/w1 on a: it is in maintenance: deploy",
            "entered  web/w1 on a: its maintenance ended",
            "left     web/w1 on a: its registration was changed or removed");
    assertThat(run("history web --json")).contains("\"address\": \"[::1]:80\"");
    assertThat(run("history web --node b")).doesNotContain("w1");
    assertThat(run("history web --until 2020-01-01T10:00+02:00")).startsWith("No changes");
  }

  @Test
  void historyShowsNewPortOfAnInstanceThatWasBrieflyAbsent() {
    run("register --name cart --port 80");
    run("deregister cart");
    run("register --name cart --port 81");
    run("deregister cart");

    assertThat(run("history cart")).contains("entered  cart on a: its port changed from 80 to 81");
  }

  @Test
  void historyShowsWhatARegistrationHasChangedAndWhoSentIt() {
    run("register --name shop --port 80 --tag old");
    run("register --name shop --port 80 --tag old");
    run("register --name shop --port 80 --tag new");
    run("register --name shop --port 81 --tag new");
    run("maintenance on shop --reason deploy");
    run("deregister shop");

    String client = "request  " + System.getProperty("user.name") + " from admin-socket ";
    assertThat(run("history shop"))
        .contains("(10.0.0.1:80)", "in       shop on a: its tags changed (-old +new)")
        .containsOnlyOnce(client + "registered shop on a: 10.0.0.1:80")
        .containsSubsequence(
            client + "registered shop on a: its port changed from 80 to 81",
            client + "began maintenance of shop on a: deploy",
            client + "deregistered shop on a");
    assertThat(run("history shop --json"))
        .contains("\"modified\": true")
        .doesNotContain("admin-socket");
    assertThat(run("history shop --json --requests")).contains("\"action\": \"deregister\"");
  }

  @Test
  void listDoesNotCallALastKnownInstancePassing() {
    var instance =
        Map.of("status", "passing", "returned", true, "evidence", "last_known", "reason", "why");

    assertThat(ServiceCommand.row(InstanceReply.fromJson(instance))).endsWith("last known", "why");
  }

  @Test
  void registersFileOnlyIfAllOfItIsValid() throws IOException {
    Path file = directory.resolve("cache.json");
    String json = "\ufeff{\"services\": [\r\n{\"name\": \"cache\"},\r\n{\"name\": \"%s\"}]}";
    Files.writeString(file, json.formatted("db"));
    var cli = new Cli();

    assertThat(cli.execute(arguments("a", "register " + file))).isEqualTo(1);
    assertThat(cli.err()).contains("service db is defined in the configuration");
    assertThat(run("list cache")).isEmpty();

    Files.writeString(file, json.formatted("queue"));
    assertThat(run("register " + file)).contains("service cache", "service queue");
  }

  @ParameterizedTest
  @CsvSource({
    "register --name x --port 70000, 1, --port must be an integer from 0 to 65535",
    "register --name x --tcp 127.0.0.1:1 --interval 5, 1, --interval must be a duration with a"
        + " unit",
    "register --name x --http localhost, 1, --http must be a URL",
    "register --port 1, 2, --name",
    "register no-such.json, 1, no-such.json",
    "deregister nothing, 1, no service with the ID nothing",
    "maintenance on nothing, 1, send the request to that node",
    "deregister --all, 2, --node with --all",
    "deregister --node a --all, 1, is running",
    "history --since yesterday, 2, --since must be an age",
    "history --since 25:00, 2, --since must be an age",
    "history --since 1h --until 2h, 2, must be earlier",
    "maintenance web, 2, on or off"
  })
  void rejectsInvalidRequest(String line, int exitCode, String message) {
    var cli = new Cli();

    assertThat(cli.execute(arguments("a", line))).isEqualTo(exitCode);
    assertThat(cli.err()).contains(message);
    assertThat(run("list x")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"check.htpp = 'http://h', unknown key", "check.tcp = 'h', a host and a port"})
  void rejectsInvalidServiceInTheConfiguration(String line, String message) {
    assertThatThrownBy(() -> config("b", "[[discovery.services]]\nname = 'x'\n" + line))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void explainsHowToEnableDiscovery() throws Exception {
    try (Agent _ = Agent.start(config("off", ""))) {
      var cli = new Cli();

      assertThat(cli.execute(arguments("off", "list"))).isEqualTo(1);
      assertThat(cli.err()).contains("add [discovery]");
    }
  }
}
