package dev.verdigris.cli.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.cli.support.CliEnvironment;
import dev.verdigris.cli.support.Target;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigSource;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.migration.Migration;
import dev.verdigris.migration.testing.CurrentConsul;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs a real node beside a [CurrentConsul]. `testing/discovery/test_consul_import.py` has the cases with a real Consul.
@Tag("long")
@Timeout(120)
class ConsulImportTest {
  private static final String SECRET = "11111111-2222-3333-4444-555555555555";

  private CurrentConsul consul;
  private Agent agent;
  private Path config;
  private int port;
  private ConsulClient api;
  private Cli cli = new Cli();

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    consul = new CurrentConsul();
    consul.responses.put(
        "kv/",
        "[{'Key':'a','Value':'MQ=='},{'Key':'b','Value':null,'Flags':18446744073709551615}]");
    port = ReservedPort.reserve().number();
    String text =
        """
        db.path = '%1$s/state.db'
        admin.uds_path = '%1$s/admin.sock'
        api = { bind_addr = '127.0.0.1:%2$d', authorization = { bearer-token = 'admin' } }
        gossip = { bind_addr = '127.0.0.1:0', plaintext = true }
        consul = { node = 'a', migration = 'publish', client = { address = '%3$s' } }
        discovery = { node_name = 'a', dns_addr = [], consul_api_addr = '127.0.0.1:%4$d' }
        """;
    config =
        Files.writeString(
            directory.resolve("config.toml"),
            text.formatted(directory, ReservedPort.reserve().number(), consul.address(), port));
    agent = Agent.start(Config.load(config, Map.of()));
    api = ConsulClient.ofNode("127.0.0.1:" + port, "admin");
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> api.get("kv/?keys") != null);
    assertThat(runImport()).as(cli.err()).isZero();
  }

  @AfterEach
  void stop() {
    agent.close();
    consul.close();
  }

  private void writeFragment(String name, String text) throws IOException {
    Path directory = new ConfigSource(config, Map.of(), List.of()).directory();
    Files.writeString(Files.createDirectories(directory).resolve(name), text);
  }

  private int runImport() {
    return run("import");
  }

  private int run(String... arguments) {
    cli = new Cli();
    return cli.execute(
        Stream.concat(Stream.of("-c", config.toString(), "consul"), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private List<String> keys() throws IOException {
    return JsonFields.objects(api.get("kv/?recurse")).stream()
        .map(each -> each.get("Key") + "=" + each.get("Value") + "/" + each.get("Flags"))
        .toList();
  }

  @Test
  void nodeOfAMovedHostsStoppedAgentIsNoExternalNode() {
    consul.responses.put("agent/members", "[]");
    consul.responses.put("health/state/any", "[]");
    consul.responses.put("catalog/node/a", "{'Services':{}}");
    String nodes = "[{'Node':'a','Address':'127.0.0.1','Meta':{'%s':''}}]";

    consul.responses.put("catalog/nodes", nodes.formatted("consul-network-segment"));
    assertThat(runImport()).as(cli.out()).isZero();

    consul.responses.put("catalog/nodes", nodes.formatted("external-node"));
    assertThat(runImport()).isOne();
    assertThat(cli.out()).contains("conflict in external node a");
  }

  @Test
  void incompleteViewOfConsulDeletesNothing() throws IOException {
    consul.responses.put("kv/", "[{'Key':'a','Value':'Mg=='}]");

    for (int completeLists = 0; completeLists < 2; completeLists++) {
      consul.completeKeyLists.set(completeLists);
      assertThat(runImport()).isOne();
      assertThat(cli.err()).contains("incomplete or invalid response");
    }
    consul.completeKeyLists.set(Integer.MAX_VALUE);
    consul.filtered.add("kv/");
    assertThat(runImport()).isOne();
    assertThat(cli.err()).contains("hides a part");
    consul.filtered.clear();
    consul.responses.put("acl/tokens", "[{'AccessorID':'1','SecretID':'<hidden>'}]");
    assertThat(runImport()).isOne();
    assertThat(cli.err()).contains("cannot read the secrets");

    assertThat(keys()).containsExactly("a=MQ==/0", "b=null/18446744073709551615");
  }

  @Test
  void anotherClusterWithTheSameNameNeitherOverwritesNorDeletes() throws IOException {
    consul.responses.put("catalog/service/consul", "[{'ID':'bbbb-1'}]");
    consul.responses.put("kv/", "[{'Key':'a','Value':'Mg=='}]");

    assertThat(runImport()).isOne();

    assertThat(cli.out())
        .contains("conflict in key a: it was imported from another Consul cluster");
    assertThat(keys()).containsExactly("a=MQ==/0", "b=null/18446744073709551615");
  }

  @Test
  void keyThatConsulRejectsOrWouldRenameDoesNotStopTheWriteBack() {
    for (String key : List.of("c ", "d//e", "f/../g", "h/")) {
      String insert = "INSERT INTO discovery_kv (key, value) VALUES ('" + key + "', x'31')";
      assertThat(cli.execute("-c", config.toString(), "exec", insert)).as(cli.err()).isZero();
    }

    assertThat(run("import", "--write-back")).isOne();

    assertThat(cli.out())
        .contains("conflict in key c :", "conflict in key d//e:", "conflict in key f/../g:");
    assertThat(consul.writes).filteredOn(each -> each.startsWith("kv/")).containsExactly("kv/h/ 1");
  }

  @Test
  void comparisonRejectsTokenThatCannotSeeUnnamedQueries() {
    consul.responses.put("acl/token/self", "{'AccessorID':'1','Policies':[{'ID':'reader'}]}");
    consul.responses.put("acl/token/1", "{'SecretID':'<hidden>'}");
    consul.responses.put(
        "acl/policy/reader",
        Stream.of("key", "service", "node", "query")
            .map(each -> each + "_prefix \\'\\' {policy=\\'read\\'}")
            .collect(Collectors.joining(" ", "{'Rules':'", "'}")));

    assertThat(run("compare")).isOne();

    assertThat(cli.err()).contains("queries without a name");
  }

  @Test
  void serviceWithSeveralPortsIsPublishedAndComparesAsEqual() throws IOException {
    String service =
        "{'ID':'web','%s':'web','Address':'10.0.0.1','Weights':{'Passing':1,'Warning':1},"
            + CurrentConsul.PORTS
            + "}";
    api.put(
        "agent/service/register",
        service.formatted("Name").replace('\'', '"').getBytes(StandardCharsets.UTF_8));

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> consul.writes.stream().anyMatch(each -> each.contains("admin")));

    consul.responses.put("catalog/services", "{'web':[]}");
    consul.responses.put(
        "health/service/web",
        "[{'Node':{'Node':'a'},'Service':" + service.formatted("Service") + "}]");
    run("compare");
    assertThat(cli.out()).contains("differences").doesNotContain("instance a/web");
  }

  @Test
  void importThatAnotherOvertakesNeitherDeletesNorConflicts() throws IOException {
    consul.responses.put("kv/", "[{'Key':'a','Value':'Mg=='}]");
    consul.interleaved.put(
        "kv/",
        () -> {
          consul.responses.put("kv/", "[{'Key':'a','Value':'Mw=='},{'Key':'c','Value':'MQ=='}]");
          new Cli().execute("-c", config.toString(), "consul", "import");
        });

    assertThat(runImport()).as(cli.out()).isZero();

    assertThat(keys()).containsExactly("a=Mw==/0", "c=MQ==/0");
  }

  @Test
  void valueOfOneImportWithTheRecordOfAnotherIsNoChangeOfAClient() throws IOException {
    consul.responses.put("kv/", "[{'Key':'a','Value':'Mg=='}]");
    assertThat(runImport()).isZero();
    String merge = "UPDATE consul_imports SET hash = 'ffff' WHERE kind = 'key'";
    assertThat(cli.execute("-c", config.toString(), "exec", merge)).isZero();
    consul.responses.put("kv/", "[{'Key':'a','Value':'Mw=='}]");

    assertThat(runImport()).as(cli.out()).isZero();
    assertThat(keys()).containsExactly("a=Mw==/0");

    api.put("kv/a", new byte[] {'2'}); // an earlier imported value
    assertThat(runImport()).isZero();
    assertThat(keys()).containsExactly("a=Mg==/0");
  }

  @Test
  void takeOverCopiesWhatChangesUntilTheAgentStops(@TempDir Path definitions) throws Exception {
    consul.responses.put("acl/tokens", "[{'AccessorID':'1','SecretID':'" + SECRET + "'}]");
    FutureTask<Integer> status = startTakeOver(definitions);

    consul.responses.put("acl/tokens", "[]");
    consul.responses.put("kv/", "[{'Key':'a','Value':'Mg=='},{'Key':'c','Value':'MQ=='}]");
    for (int round = 0; round < 3; round++) { // The second one is complete, and follows the change.
      consul.interleaved.putAll(Map.of("kv/", () -> {}, "acl/tokens", () -> {}));
      consul.index.incrementAndGet();
      await().atMost(Duration.ofMinutes(1)).until(consul.interleaved::isEmpty);
    }
    consul.close();

    assertThat(status.get()).as(cli.err()).isZero();
    assertThat(keys()).containsExactly("a=Mg==/0", "c=MQ==/0");
    assertThatThrownBy(() -> api.withToken(SECRET).get("catalog/nodes"))
        .hasMessageContaining("ACL not found");
  }

  @Test
  void checkAndTakeOverNameTheDnsAddressesOutsideTheForwardNetworks(@TempDir Path definitions)
      throws Exception {
    consul.responses.put(
        "agent/self",
        "{'Config':{'Datacenter':'dc1','NodeName':'a'},'DebugConfig':{'DNSRecursors':['127.0.0.1:1'],"
            + "'DNSAddrs':['tcp://192.0.2.2:8600','tcp://198.51.100.1:8600']}}");
    String files = "--consul-config=" + definitions;
    writeFragment("dns.toml", "discovery.dns_forward_networks = ['192.0.2.0/24']");

    assertThat(run("take-over", "--dry-run", files)).isOne();
    assertThat(cli.out()).contains("in 192.0.2.0/24 and on loopback", "DNS at 198.51.100.1, which");
    assertThat(check(definitions, false))
        .contains("DNS at 198.51.100.1, which")
        .doesNotContain("accepted:")
        .endsWith("false");
    assertThat(check(definitions, true)).contains("- accepted: recursors for").endsWith("true");

    writeFragment("dns.toml", "discovery.dns_forward_networks = ['192.0.0.0/4']");
    assertThat(check(definitions, false)).endsWith("true");

    writeFragment("dns.toml", "discovery.dns_forward_networks = ['invalid']");
    assertThat(check(definitions, false))
        .contains("Ignoring the node's configuration", "DNS at 192.0.2.2, 198.51.100.1, which");

    Files.delete(config);
    assertThat(check(definitions, false)).doesNotContain("Ignoring").endsWith("false");
  }

  /// Returns the output and then the result. The command would find the agent only through the
  /// environment of this process.
  private String check(Path definitions, boolean acceptsAll) throws Exception {
    var lines = new ArrayList<String>();
    var target =
        new Target(new CliEnvironment(config, definitions, Map.of()), config, null, null, null);
    boolean hasPassed =
        new Migration(
                new TargetLocator(target),
                Map.of("CONSUL_HTTP_ADDR", consul.address()),
                lines::add,
                lines::add)
            .check(List.of(definitions), _ -> acceptsAll);
    return String.join("\n", lines) + "\n" + hasPassed;
  }

  @Test
  void takeOverReportsTheExitStatusOfAFailedCommand(@TempDir Path definitions) {
    String files = "--consul-config=" + definitions;

    assertThat(run("take-over", "--force", files, "--exec", "exit 5")).isOne();
    assertThat(cli.err()).contains("--exec has exited with status 5, and the Consul agent has not");
  }

  /// Returns once the command waits for the agent to stop.
  private FutureTask<Integer> startTakeOver(Path definitions) {
    Path asked = definitions.resolve("asked");
    var status =
        new FutureTask<>(() ->
            run(
                "take-over",
                "--accept",
                "differences",
                "--consul-config",
                definitions.toString(),
                "--exec",
                "touch " + asked));
    Thread.ofPlatform().start(status);
    await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(asked) || status.isDone());
    assertThat(status.isDone()).as(cli.out() + cli.err()).isFalse();
    return status;
  }

  @Test
  void takeOverThatLeavesAPortUnservedFailsWithTheWayBack(@TempDir Path definitions)
      throws Exception {
    consul.responses.put(
        "agent/self",
        "{'Config':{'Datacenter':'dc1','NodeName':'a'},'DebugConfig':{'HTTPAddrs':['tcp://%s']}}"
            .formatted(consul.address()));
    writeFragment("zzz.toml", "discovery.consul_api_addr = '127.0.0.1:" + port + "'");
    FutureTask<Integer> status = startTakeOver(definitions);

    consul.close();

    assertThat(status.get()).isOne();
    assertThat(cli.out())
        .contains("failed: HTTP at " + consul.address())
        .doesNotContain("Took over");
    assertThat(cli.err()).contains("take-over --undo --consul-config " + definitions);
  }

  @Test
  void takeOverStopsAtOverriddenSettingAndAtMissingDatacenter(@TempDir Path definitions)
      throws IOException {
    consul.responses.put("catalog/datacenters", "['dc1','dc2']");
    writeFragment("own.toml", "discovery.dns_ttl_secs = 9");
    String files = "--consul-config=" + definitions;

    assertThat(run("take-over", files)).isOne();
    assertThat(cli.err()).contains("add --accept setting:dns_ttl_secs");

    assertThat(run("take-over", files, "--accept=setting:dns_ttl_secs,differences")).isOne();
    assertThat(cli.out()).contains("obstacle: Consul has the datacenter dc2");
  }

  @Test
  void anotherDatacenterIsRejected() {
    consul.responses.put("agent/self", "{'Config':{'Datacenter':'us','NodeName':'a'}}");

    assertThat(runImport()).isOne();

    assertThat(cli.err()).contains("connect them as regions");
  }

  @Test
  void tokenWorksUntilItExpires() throws IOException {
    String token = "[{'AccessorID':'1','SecretID':'%s','ExpirationTime':'%s'}]";
    consul.responses.put(
        "acl/tokens", token.formatted(SECRET, Instant.now().plus(Duration.ofHours(1))));
    assertThat(runImport()).as(cli.err()).isZero();
    assertThat(cli.out() + cli.err()).doesNotContain(SECRET);
    assertThat(api.withToken(SECRET).get("catalog/nodes")).isEqualTo(List.of());

    consul.responses.put("acl/tokens", token.formatted(SECRET, Instant.now().plusSeconds(2)));
    assertThat(runImport()).as(cli.err()).isZero();

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThatThrownBy(() -> api.withToken(SECRET).get("catalog/nodes"))
                .hasMessageContaining("ACL not found"));
    assertThat(runImport()).as(cli.out()).isZero();
    assertThat(cli.out()).contains("token: 0 in Consul, 0 to write, 1 to delete");
  }
}
