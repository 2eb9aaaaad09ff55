package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.logs.LogFilter;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.store.ReaperConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigTest {
  private static final String MINIMAL =
      """
      [db]
      path = "/var/lib/verdigris/db.sqlite"
      [api]
      addr = "127.0.0.1:8080"
      [gossip]
      addr = "127.0.0.1:8787"
      plaintext = true
      """;

  private static Config parse(String text) {
    return Config.parse(text, "verdigris.toml", Map.of());
  }

  @Test
  void warnsOfTlsSettingsWithoutEffect() {
    String tls = "[gossip.tls]\ncert_file = 'c'\nkey_file = 'k'\nca_file = 'a'\n";
    assertThat(parse(MINIMAL + tls).warnings())
        .singleElement()
        .asString()
        .startsWith("gossip.tls has no effect because gossip.plaintext (verdigris.toml");
    String oneWay = MINIMAL.replace("plaintext = true", "") + tls;
    assertThat(parse(oneWay).warnings())
        .singleElement()
        .asString()
        .startsWith("gossip.tls.client is missing, so this node does not verify connecting peers");
    String withTls = oneWay + "client = { cert_file = 'c', key_file = 'k' }\n";
    assertThat(parse(withTls).warnings()).isEmpty();
    assertThat(parse(withTls + "insecure = true").warnings())
        .singleElement()
        .asString()
        .startsWith("gossip.tls.insecure (verdigris.toml line 13) has no effect because");
  }

  @Test
  void warnsOfInvalidBootstrapPeer() {
    assertThat(parse(MINIMAL + "bootstrap = ['a:1', '_a._udp.b@[::1]', 'b:port']").warnings())
        .containsExactly(
            "gossip.bootstrap (verdigris.toml line 8) contains \"b:port\", which is ignored:"
                + " expected HOST[:PORT], got b:port");
  }

  @Test
  void minimalFileGetsDefaultValues() {
    Config config = parse(MINIMAL);
    assertThat(config.db().path()).isEqualTo(Path.of("/var/lib/verdigris/db.sqlite"));
    assertThat(config.db().schemaPaths()).isEmpty();
    assertThat(config.db().cacheSizeKib()).isEqualTo(-65_536);
    assertThat(config.api().bearerToken()).isNull();
    assertThat(config.gossip().idleTimeout()).isEqualTo(Duration.ofSeconds(30));
    assertThat(config.gossip().maxMtu()).isNull();
    assertThat(config.admin().udsPath()).isEqualTo(Path.of("/var/run/corrosion/admin.sock"));
    assertThat(config.log().json()).isFalse();
    assertThat(config.log().colors()).isNull();
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void readsEverySection() {
    Config config =
        parse(
            """
            [db]
            path = "a.db"
            schema_paths = ["s", "t.sql"]
            cache_size_kib = "-2000"
            [api]
            bind_addr = ["127.0.0.1:8080", "[::1]:8081"]
            endpoint_name = "us"
            authz.bearer-token = "secret"
            [gossip]
            bind_addr = "127.0.0.1:8787"
            external_addr = "127.0.0.2:9"
            bootstrap = ["127.0.0.1:1", "peer.example"]
            max_mtu = 1372
            idle_timeout_secs = 5
            compression = { enabled = true }
            [gossip.tls]
            cert_file = "c"
            key_file = "k"
            ca_file = "ca"
            client = { cert_file = "cc", key_file = "ck" }
            [admin]
            path = "/tmp/a.sock"
            [log]
            format = "json"
            """);
    assertThat(config.db().schemaPaths()).containsExactly(Path.of("s"), Path.of("t.sql"));
    assertThat(config.db().cacheSizeKib()).isEqualTo(-2000);
    assertThat(config.api().bindAddrs()).extracting("port").containsExactly(8080, 8081);
    assertThat(config.api().bearerToken()).isEqualTo("secret");
    assertThat(config.api().toString()).doesNotContain("secret");
    assertThat(config.gossip().maxMtu()).isEqualTo(1372);
    assertThat(config.gossip().compression()).isTrue();
    assertThat(config.gossip().tls())
        .isEqualTo(
            new TlsFiles(
                new KeyFiles(Path.of("c"), Path.of("k")),
                Path.of("ca"),
                List.of(),
                false,
                new KeyFiles(Path.of("cc"), Path.of("ck"))));
    assertThat(config.admin().udsPath()).isEqualTo(Path.of("/tmp/a.sock"));
    assertThat(config.log()).isEqualTo(new Config.Log(true, null, LogFilter.DEFAULT));
  }

  @Test
  void acceptsCorrosionConfigurationFile() {
    Config config =
        parse(
            """
            [db]
            path = "/var/lib/corrosion/state.db"
            [api]
            addr = "127.0.0.1:8080"
            authz.bearer-token = "T"
            pg = [{ addr = "127.0.0.1:5432", readonly = true }]
            [gossip]
            addr = "[::1]:8787"
            bootstrap = ["[::1]:8788", "peers.example:4001@1.1.1.1"]
            plaintext = true
            disable_gso = true
            compression = { enabled = true, level = 3, dict_dir = "/d", dict_file = "f" }
            [gossip.broadcast.plumtree]
            eager_ratios = { near-pct = 50, mid-pct = 30, far-pct = 20 }
            [admin]
            path = "/var/run/corrosion/admin.sock"
            [telemetry]
            prometheus.addr = "127.0.0.1:9090"
            open-telemetry = "from-env"
            [consul.client]
            address = "127.0.0.1:8501"
            [reaper]
            tables.services.retention = "30d"
            """);
    assertThat(config.api().bearerToken()).isEqualTo("T");
    assertThat(config.gossip().compression()).isTrue();
    assertThat(config.warnings())
        .allMatch(warning ->
            warning.contains(" has no effect: ") || warning.contains("rejects every login"));
  }

  @Test
  void warnsOfRetentionBelowMinimum() {
    assertThat(
            parse(
                    MINIMAL
                        + """
                        [reaper]
                        retention = "24h"
                        tables.jobs.retention = "90s"
                        """)
                .warnings())
        .containsExactly(
            "reaper.tables.jobs.retention is less than the minimum of one day: tombstones are"
                + " retained for one day");
    assertThat(Config.Reaper.RETENTION_MIN).isEqualTo(ReaperConfig.RETENTION_MIN);
  }

  @Test
  void ignoredCorrosionKeyCausesWarningWithReason() {
    assertThat(parse(MINIMAL + "[perf]\napply_channel_len = 1\n").warnings())
        .containsExactly(
            "perf.apply_channel_len (verdigris.toml line 9) has no effect: queues have fixed"
                + " limits");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "path = \"/var/lib/verdigris/db.sqlite\"|db.path is missing|DB__PATH",
        "addr = \"127.0.0.1:8080\"|api.bind_addr is missing|API__BIND_ADDR",
        "addr = \"127.0.0.1:8787\"|gossip.bind_addr is missing|GOSSIP__BIND_ADDR",
        "plaintext = true|gossip.tls is missing|gossip.plaintext = true",
      })
  void missingKeyErrorSuggestsRemedy(String line, String message, String remedy) {
    assertThatThrownBy(() -> parse(MINIMAL.replace(line, "")))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message)
        .hasMessageContaining(remedy);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "gossip.max_mtu|900|max_mtu (verdigris.toml line 8) must be a number from 1200",
        "gossip.max_mtu|70000|must be a number from 1200 to 65527, not 70000",
        "gossip.external_addr|'a b:1'|must be an IP address, interface name or host name",
        "gossip.external_addr|'localhost'|followed by a port, such as",
        "gossip.idle_timeout_secs|'soon'|must be an integer, not \"soon\"",
        "gossip.idle_timeout_secs|7.5|must be an integer, not 7.5",
      })
  void invalidValueErrorShowsValueAndLocation(String key, String value, String message) {
    String line =
        key.substring(key.indexOf('.') + 1)
            + " = "
            + (value.matches("[\\d.]+") ? value : '"' + value + '"')
            + "\n";
    assertThatThrownBy(() -> parse(MINIMAL + line))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void keysIgnoreCaseAndHyphens() {
    Config config =
        parse(
            MINIMAL
                .replace("[db]", "[DB]\nSchema-Paths = \"s\"")
                .replace("plaintext", "PlainText"));
    assertThat(config.db().schemaPaths()).containsExactly(Path.of("s"));
    assertThat(config.gossip().plaintext()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[perf]!schema_paths = 's'|perf.schema_paths (verdigris.toml line 9); did you mean"
            + " db.schema_paths?",
        "[admin]!uds_paht = 's'|admin.uds_paht (verdigris.toml line 9); did you mean"
            + " admin.uds_path?",
        "[database]!file = 's'|database.file (verdigris.toml line 9)",
      })
  void unknownKeyWarningSuggestsSimilarKey(String lines, String message) {
    assertThat(parse(MINIMAL + lines.replace('!', '\n')).warnings())
        .singleElement()
        .asString()
        .isEqualTo(message.replace(")", ") is an unknown key and has no effect"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "bearer_token = 't'",
        "token.bearer-token = 't'",
        "authorization.token = 't'",
        "authorization = 't'",
      })
  void rejectsTokenUnderMisspelledKey(String line) {
    assertThatThrownBy(() -> parse(MINIMAL.replace("[api]", "[api]\n" + line)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("verdigris.toml line 4")
        .hasMessageContaining("write");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "path = 7|db.path (verdigris.toml line 2) must be a path in quotes",
        "path = ''|db.path (verdigris.toml line 2) must be a path in quotes",
        "Paht = 'x'|db.path is missing: is db.Paht (verdigris.toml line 2) a misspelling of it?",
        "log = 'x'|db.path is missing: add path = … to the section [db] of verdigris.toml",
      })
  void invalidPathErrorSuggestsCorrection(String line, String message) {
    assertThatThrownBy(
            () -> parse(MINIMAL.replace("path = \"/var/lib/verdigris/db.sqlite\"", line)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void invalidSecretIsNotShown() {
    assertThatThrownBy(() -> parse(MINIMAL.replace("[api]", "[api]\nauthz.bearer = [7531]")))
        .hasMessageContaining("bearer-token (verdigris.toml line 4) must be a quoted string")
        .hasMessageNotContaining("7531");
  }

  @Test
  void rejectsValueWhereSectionIsExpected() {
    assertThatThrownBy(() -> parse("log = \"json\"\n" + MINIMAL))
        .hasMessageContaining("log (verdigris.toml line 1) is a section: write [log]");
  }

  @Test
  void expandsTildeToHomeDirectory() {
    assertThat(parse(MINIMAL.replace("/var/lib", "~")).db().path())
        .isEqualTo(Path.of(System.getProperty("user.home"), "verdigris/db.sqlite"));
  }

  @Test
  void rejectsKeySetTwiceThroughAlias() {
    assertThatThrownBy(() -> parse(MINIMAL + "bind_addr = \"127.0.0.1:1\"\n"))
        .hasMessageContaining("gossip.bind_addr is set twice");
  }

  @Test
  void syntaxErrorShowsLineColumnAndHint() {
    assertThatThrownBy(() -> parse("[db]\npath = /var/lib/state.db\n"))
        .hasMessageContaining("verdigris.toml line 2 column 8")
        .hasMessageContaining("in straight quotes");
    assertThatThrownBy(() -> parse("[db]\npath =\u00a0'/var/lib/state.db'\n"))
        .hasMessageContaining("non-breaking space");
  }

  @Test
  void reportsAllErrorsInFileOrder() {
    assertThatThrownBy(() ->
            parse(
                """
                log = "json"
                [db]
                schema_paths = ["a",
                    7]
                [api]
                addr = []
                [gossip]
                bind_addr = "localhost:http"
                addr = "127.0.0.1:8787"
                idle_timeout_secs = 0
                tls.client.cert_file = "c"
                [perf]
                wal_threshold_mb = "much"
                """))
        .hasMessage(
            """
            log (verdigris.toml line 1) is a section: write [log] on its own line, followed \
            by its keys
            db.schema_paths (verdigris.toml line 4) must be a path in quotes, such as \
            "/var/lib/verdigris/state.db", not 7
            api.bind_addr (verdigris.toml line 6) must be a list with at least 1 element, not []
            gossip.bind_addr (verdigris.toml line 8) must be an IP address, interface name \
            or host name followed by a port, such as "127.0.0.1:8787", "[::1]:8787" or \
            "eth0:8787", not "localhost:http"
            gossip.bind_addr is set twice, at verdigris.toml line 8 and at verdigris.toml \
            line 9 as gossip.addr: remove one
            gossip.idle_timeout_secs (verdigris.toml line 10) must be a number from 1 to \
            86400, not 0
            perf.wal_threshold_mb (verdigris.toml line 13) must be an integer, not "much"
            db.path is missing: add path = … to the section [db] of verdigris.toml, or set \
            VERDIGRIS__DB__PATH
            gossip.tls.cert_file is missing: add cert_file = … to the section [gossip.tls] of \
            verdigris.toml, or set VERDIGRIS__GOSSIP__TLS__CERT_FILE
            gossip.tls.key_file is missing: add key_file = … to the section [gossip.tls] of \
            verdigris.toml, or set VERDIGRIS__GOSSIP__TLS__KEY_FILE
            gossip.tls.client.key_file is missing: add key_file = … to the section \
            [gossip.tls.client] of verdigris.toml, or set \
            VERDIGRIS__GOSSIP__TLS__CLIENT__KEY_FILE
            gossip.tls.client requires gossip.tls.ca_file to verify the client \
            certificates of peers\
            """);
  }

  @Test
  void clientCertificatesRequireCaFile() {
    assertThatThrownBy(() ->
            parse(
                MINIMAL.replace(
                    "plaintext = true",
                    """
                    [gossip.tls]
                    cert_file = "c"
                    key_file = "k"
                    insecure = true
                    client = { cert_file = "cc", key_file = "ck" }\
                    """)))
        .hasMessageContaining("gossip.tls.client requires gossip.tls.ca_file");
  }
}
