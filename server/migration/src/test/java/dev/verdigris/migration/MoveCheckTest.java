package dev.verdigris.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.dns.Network;
import dev.verdigris.migration.testing.CurrentConsul;
import dev.verdigris.net.HostAddresses;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.KeyFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests what the check and a take-over read from an agent of a current release.
class MoveCheckTest {
  /// The fields that an agent stores for a check and that the release 1.7 lacks, while they are unset.
  private static final String UNSET =
      "'H2PING':'','H2PingUseTLS':true,'UDP':'','OSService':'','TLSServerName':'','TCPUseTLS':false,"
          + "'DisableRedirects':false,'FailuresBeforeWarning':0,'Header':null,'OutputMaxSize':4096";

  @TempDir private Path data = Path.of("");
  @TempDir private Path config = Path.of("");
  private CurrentConsul consul;
  private ConsulClient api;

  @BeforeEach
  void start() throws IOException {
    consul = new CurrentConsul();
    api = new ConsulClient(consul.address(), null, ConsulClient.Scope.NONE);
    configure("'Watches':[]");
  }

  @AfterEach
  void stop() {
    consul.close();
  }

  private void configure(String settings) {
    consul.responses.put(
        "agent/self",
        "{'Config':{'Datacenter':'dc1','NodeName':'a'},'DebugConfig':{'DataDir':'%s',%s}}"
            .formatted(data, settings));
  }

  private void registerCheck(String type, String fields) throws IOException {
    consul.responses.put(
        "agent/checks",
        "{'c':{'CheckID':'c','Name':'c','Status':'passing','Type':'%s'}}".formatted(type));
    Files.writeString(
        Files.createDirectories(data.resolve("checks")).resolve("hash"),
        "{'Check':{'CheckID':'c'},'ChkType':{%s,'Interval':5000000000,%s},'Source':'remote'}"
            .formatted(UNSET, fields)
            .replace('\'', '"'));
  }

  private AgentState state() throws IOException {
    return AgentState.ofConsul(ConsulAgent.read(api), AgentFiles.read(List.of(config)));
  }

  private List<String> unsupported() throws IOException {
    return check().losses().stream().map(Loss::toString).toList();
  }

  private Findings check() throws IOException {
    return MoveCheck.run(
        ConsulAgent.read(api),
        AgentFiles.read(List.of(config)),
        Set.of(),
        List.of(),
        new Progress(_ -> {}));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'AllowWriteHTTPFrom':['127.0.0.0/8'] | allow_write_http_from
          'HTTPBlockEndpoints':['/v1/kv'] | block_endpoints
          'HTTPResponseHeaders':{'Access-Control-Allow-Origin':'*'} | response_headers
          'EnableAgentTLSForChecks':true | enable_agent_tls_for_checks
          'HTTPSAddrs':['tcp://127.0.0.1:8501'] | whether it has verify_incoming [https]
          'HTTPSAddrs':['tcp://127.0.0.1:8501'],'VerifyIncoming':false | cert_file
          'DNSAddrs':['tcp://192.0.2.1:8600'],'DNSRecursors':['127.0.0.1:1'] | [remote-recursion]
          'ACLsEnabled':true,'DNSAddrs':['tcp://127.0.0.1:8600'] | [dns-acls]
          'ACLsEnabled':true,'ACLEnableKeyListPolicy':true | [key-listing]
          'DNSSOA':{'Minttl':60,'Retry':600} | [setting:dns_config.soa.min_ttl]
          'Telemetry':{'PrometheusOpts':{'Expiration':'1h0m0s','Name':'consul'}} | [setting:telemetry.prometheus_retention_time]
          'DNSAllowStale':false,'MaxQueryTime':'10m0s' | [setting:dns_config.allow_stale]
          'ReconnectTimeoutLAN':'8h0m0s','ReconnectTimeoutWAN':'8h0m0s' | [setting:reconnect_timeout]
          'ReconnectTimeoutLAN':'72h0m0s','GossipLANSuspicionMult':8 | [setting:gossip_lan.suspicion_mult]
          'DNSMaxStale':'5s','LeaveOnTerm':true | [setting:dns_config.max_stale]
          'Novel':{'Mode':'on','Size':0,'Token':'hidden'} | [setting:Novel.Mode]
          """)
  void reportsSettingThatATakeOverWouldDrop(String setting, String finding) throws IOException {
    assertThat(unsupported()).isEmpty();
    configure(setting);

    assertThat(unsupported()).singleElement().asString().contains(finding);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          novel { enabled = false } log_level = "debug" | [setting:novel.enabled]
          "a,b;c" = 1 | [setting:a_b_c]
          ui_config { enabled = true } max_query_time = "600s" | [setting:ui]
          watches = [{ type = "event", name = "deploy" }] | [watches]
          dns_config { service_ttl { "*" = "5s" web = "1s" } node_ttl = "5s" } | [setting:dns_config.service_ttl]
          dns_config { node_ttl = "5s" a_record_limit = 0 } | [setting:dns_config.node_ttl]
          check { name = "unloaded" args = ["true"] interval = "1s" } | [definitions]
          """)
  void reportsWhatOnlyTheFilesShow(String hcl, String name) throws IOException {
    Files.writeString(config.resolve("agent.hcl"), hcl);

    assertThat(unsupported()).singleElement().asString().endsWith(name);
  }

  @Test
  void defaultThatANodeDoesNotShareIsListedButNeedsNoAcceptance() throws IOException {
    configure("'LeaveOnTerm':false,'DNSRecursorTimeout':'2s','ReconnectTimeoutLAN':'0s'");
    assertThat(check().differences()).isEmpty();

    configure("'LeaveOnTerm':true,'DNSUDPAnswerLimit':3");

    assertThat(check().differences())
        .map(line -> line.replaceFirst(":.*", ""))
        .containsExactly("dns_config.udp_answer_limit = 3", "leave_on_terminate = true");
    assertThat(unsupported()).isEmpty();
  }

  @Test
  void remoteRecursionNamesTheAddressesBehindAWildcard() throws IOException {
    List<String> addresses =
        HostAddresses.assigned().stream()
            .filter(each -> !each.isLoopbackAddress())
            .map(Network::format)
            .toList();
    assumeFalse(addresses.isEmpty(), "this host has only loopback");
    configure("'DNSAddrs':['tcp://0.0.0.0:8600'],'DNSRecursors':['127.0.0.1:1']");

    assertThat(unsupported())
        .singleElement()
        .asString()
        .contains(addresses)
        .doesNotContain("127.0.0.1")
        .endsWith("[remote-recursion]");
  }

  @Test
  void carriesRecursorsOfAllFilesAsAddresses() throws IOException {
    configure("'DNSRecursors':['127.0.0.9']");
    Files.writeString(config.resolve("a.hcl"), "recursors = [\"localhost\", \"::1\"]");
    Files.writeString(config.resolve("b.hcl"), "recursors = [\"[::1]:54\"]");

    AgentDns dns = AgentDns.read(ConsulAgent.read(api), AgentFiles.read(List.of(config)));

    assertThat(dns.recursorAddresses())
        .containsExactly(
            new InetSocketAddress("127.0.0.1", 53),
            new InetSocketAddress("::1", 53),
            new InetSocketAddress("::1", 54));
  }

  @ParameterizedTest
  @CsvSource({"udp, UDP", "h2ping, H2PING", "os_service, OSService"})
  void reportsNewerTypeOfCheck(String type, String field) throws IOException {
    registerCheck(type, "'" + field + "':'localhost:1'");

    assertThat(unsupported())
        .containsExactly(
            "check c: "
                + field
                + " is not supported: use an HTTP, TCP, gRPC, TTL, alias or script check"
                + " [definitions]");
  }

  @ParameterizedTest
  @CsvSource({
    "429 rate limit exceeded, [mesh]",
    "503 rate limit exceeded, [mesh]",
    "500 No cluster leader, [unchecked]",
    "403 Permission denied, [unchecked]"
  })
  void errorDoesNotCountAsUnused(String error, String loss) throws IOException {
    consul.responses.put("connect/intentions", "[{'DestinationName':'db'}]");
    consul.errors.put("connect/intentions", new ArrayDeque<>(List.of(error)));

    assertThat(unsupported()).singleElement().asString().endsWith(loss);
  }

  @Test
  void readsCertificateAndRuleOfTheHttpsPort() throws Exception {
    var files = new KeyFiles(data.resolve("cert.pem"), data.resolve("key.pem"));
    CertificateAuthority.create(Instant.now())
        .credentials()
        .save(files.certificate(), files.key(), CertificateFiles.Existing.FAIL);
    Files.writeString(
        config.resolve("tls.hcl"),
        "tls { https { key_file = \"%s\" } defaults { key_file = \"/other\" } }"
            .formatted(files.key()));
    configure(
        "'HTTPSAddrs':['tcp://127.0.0.1:8501'],'TLS':{'HTTPS':{'VerifyIncoming':true,'CertFile':'%1$s','CAFile':'%1$s','TLSMinVersion':'TLSv1_3'}}"
            .formatted(files.certificate()));

    assertThat(AgentHttps.read(ConsulAgent.read(api), AgentFiles.read(List.of(config)), _ -> {}))
        .isEqualTo(new AgentHttps(files, files.certificate()));
    assertThat(unsupported()).singleElement().asString().endsWith("[tls-versions]");

    // The agent reports what it had before a reload.
    configure("'HTTPSAddrs':['tcp://127.0.0.1:8501'],'VerifyIncoming':false,'CertFile':'/old'");
    Files.writeString(
        config.resolve("reloaded.hcl"),
        "verify_incoming = true cert_file = \"%1$s\" ca_file = \"%1$s\""
            .formatted(files.certificate()));
    assertThat(AgentHttps.read(ConsulAgent.read(api), AgentFiles.read(List.of(config)), _ -> {}))
        .isEqualTo(new AgentHttps(files, files.certificate()));
  }

  @Test
  void readsTheVariablesOfTheConsulCommand() {
    ConsulConfig read =
        ConsulEnvironment.read(
            Map.of(
                "CONSUL_HTTP_SSL",
                "T",
                "CONSUL_HTTP_SSL_VERIFY",
                "0",
                "CONSUL_CAPATH",
                "/cas",
                "CONSUL_TLS_SERVER_NAME",
                "server.dc1.consul:8501",
                "CONSUL_HTTP_AUTH",
                "me",
                "CONSUL_NAMESPACE",
                "n",
                "CONSUL_PARTITION",
                "p"),
            null);

    assertThat(read.tls())
        .isEqualTo(new ConsulConfig.Tls(Path.of("/cas"), null, "server.dc1.consul", true));
    assertThat(read.basicAuth() + read.namespace() + read.partition()).isEqualTo("me:np");
    assertThat(ConsulEnvironment.read(Map.of("CONSUL_HTTP_ADDR", "unix:///a"), null).address())
        .isEqualTo("unix:///a");
  }

  @Test
  void keepsNewerFieldsOfStoredCheck() throws IOException {
    registerCheck("tcp", "'TCP':'db:5432','TCPUseTLS':true,'TLSServerName':'primary'");

    var schedule = new Probe.Schedule(Duration.ofSeconds(5), Duration.ofSeconds(10));
    assertThat(state().checks().values())
        .extracting(each -> each.probe())
        .containsExactly(new Probe.Tcp(schedule, "db", 5432, new Probe.Tls("primary", false)));
  }

  @Test
  void reportsExternalCheckThatFollowsASession() throws IOException {
    consul.responses.put("catalog/nodes", "[{'Node':'rds','Address':'10.0.0.9'}]");
    consul.responses.put(
        "health/state/any",
        "[{'Node':'rds','CheckID':'up','Status':'passing','Type':'session','Definition':{'SessionName':'s'}}]");

    assertThat(unsupported()).singleElement().asString().contains("rds", "session");
  }

  @Test
  void serverSeesTheClientsOfAllSegments() throws IOException {
    consul.responses.put("agent/members?segment=_all", "[{'Name':'far','Status':1}]");

    assertThat(ConsulAgent.read(api).liveClients()).containsExactly("far");
  }

  @Test
  void readsConfigurationWithNewerKeys() throws IOException {
    Files.writeString(
        config.resolve("agent.hcl"),
        """
        node_meta { name = "web-1" }
        locality { region = "eu" zone = "eu-1" }
        ports { grpc_tls = 8503 }
        tls { defaults { verify_incoming = true } }
        acl { tokens { initial_management = "a" dns = "b" } }
        config_entries { bootstrap = [{ kind = "proxy-defaults", name = "global" }] }
        service {
          name = "web"
          locality { region = "eu" }
          ports = [{ name = "http", port = 80, default = true }, { name = "admin", port = 81 }]
          check { tcp = "localhost:80" tcp_use_tls = true interval = "5s" failures_before_warning = 1 }
        }
        """);

    AgentFiles files = AgentFiles.read(List.of(config));

    assertThat(files.errors()).isEmpty();
    assertThat(files.instances()).containsExactly("web");
  }

  @Test
  void undoRegistersServiceWithSeveralPorts() throws IOException {
    consul.responses.put(
        "agent/services",
        "{'web':{'ID':'web','Service':'web','Port':80," + CurrentConsul.PORTS + "}}");
    var nothing = new AgentState(Set.of(), Map.of(), Map.of(), Map.of(), List.of());

    new AgentCopy(state(), nothing, api).write(true);

    assertThat(consul.writes).singleElement().asString().contains("service/register", "admin");
  }
}
