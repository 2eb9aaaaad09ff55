package dev.verdigris.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigCommandTest {
  private static final String VALID =
      """
      [db]
      path = "a \\"b\\".db"
      [api]
      addr = ["127.0.0.1:1", "[::1]:2"]
      authz.bearer = "s3cret"
      [gossip]
      addr = "127.0.0.1:3"
      plaintext = "on"
      idle_timeout_secs = 7
      """;

  private final Cli cli = new Cli();

  @TempDir private Path directory;

  private String file(String text) throws IOException {
    return Files.writeString(directory.resolve("c.toml"), text).toString();
  }

  @Test
  void reportsAllErrorsInOneRun() throws IOException {
    String file =
        file(VALID.replace("= 7", "= 0").replace("\"on\"", "\"perhaps\"") + "bootstrp = []\n");
    assertThat(cli.execute("config", "check", "-c", file)).isEqualTo(1);
    assertThat(cli.err())
        .contains(
            "c.toml line 8) must be true or false",
            "c.toml line 9) must be a number from 1",
            "\nwarning: gossip.bootstrp (");
    assertThat(cli.out()).isEmpty();
  }

  @Test
  void acceptsConfigurationWithWarnings() throws IOException {
    String file = file(VALID + "[perf]\napply_channel_len = 1\n");
    assertThat(cli.execute("config", "check", "-c", file)).isZero();
    assertThat(cli.out()).isEqualTo("the configuration is valid: " + file + "\n");
    assertThat(cli.err()).startsWith("warning: perf.apply_channel_len");
  }

  @Test
  void candidateIsCheckedInThePlaceOfTheInstalledFileOfItsName() throws IOException {
    String main = file(VALID);
    Path installed = Files.createDirectory(directory.resolve("c.d"));
    Files.writeString(installed.resolve("10-own.toml"), "gossip.idle_timeout_secs = 0");
    Files.writeString(installed.resolve("20-later.toml"), "log.level = 'warn'\nunknown = 1");
    Path candidate = directory.resolve("source");
    String[] check = {"config", "check", "-c", main, "--with=" + candidate, "--as=10-own.toml"};

    Files.writeString(candidate, "log.level = 'debug'\ngossip.listen_tcp = false");
    assertThat(cli.execute(check)).as(cli.err()).isZero();

    Files.writeString(candidate, "gossip.bootstrp = []");
    assertThat(cli.execute(check)).isOne();
    assertThat(cli.err()).contains("source line 1) is an unknown key");

    Files.writeString(candidate, "gossip.listen_tcp = 'perhaps'");
    assertThat(cli.execute(check)).isOne();
    assertThat(cli.err()).contains("source line 1) must be true or false");

    assertThat(cli.execute("config", "check", "-c", main, "--with=" + candidate)).isOne();
    assertThat(cli.err()).contains("specify its final name with --as");
  }

  @Test
  void optionsOfPkiAreValidBeforeTheHostHasJoined() throws IOException {
    assertThat(cli.execute("config", "check", "-c", file(VALID + "[pki]\njoin_token_file = '/t'")))
        .isZero();
    assertThat(cli.err()).contains("[pki] has no effect until");

    assertThat(cli.execute("config", "check", "-c", file(VALID + "[pki]\nsigner = 'a:1'"))).isOne();
  }

  @Test
  void reportsEveryInvalidDefinitionFile() throws IOException {
    Path services = Files.createDirectory(directory.resolve("services"));
    Files.writeString(services.resolve("empty.json"), "\r\n");
    String file = file(VALID + "[discovery]\nservice_paths = ['" + services + "']\n");
    assertThat(cli.execute("config", "check", "-c", file)).isZero();

    Files.writeString(services.resolve("web.hcl"), "service {\n  name = \"web\"\n");
    Files.writeString(
        services.resolve("check.hcl"), "check {\nid = \"c\"\nttl = \"5s\"\nservice_id = \"x\"\n}");
    assertThat(cli.execute("config", "check", "-c", file)).isEqualTo(1);
    assertThat(cli.err()).contains("web.hcl: ", "check.hcl: check c").doesNotContain("empty.json");
  }

  private int checkQuery(String table, String query) throws IOException {
    Path schema =
        Files.writeString(
            directory.resolve("m.sql"),
            "-- machines\nCREATE TABLE m (id TEXT NOT NULL PRIMARY KEY);");
    String entry = "[[discovery.%s]]\nname = 'q'\nquery = '%s'\n".formatted(table, query);
    return cli.execute(
        "config",
        "check",
        "-c",
        file(VALID.replace("[db]", "[db]\nschema_paths = ['" + schema + "']") + entry));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sql_services", "dns_zones"})
  void rejectsUnparsableQueryAndWarnsOfMissingNames(String table) throws IOException {
    assertThat(checkQuery(table, "SELECT id FROM m JOIN verdigris_hosts")).isZero();
    assertThat(cli.err()).doesNotContain("cannot run");
    assertThat(checkQuery(table, "SELECT id FROM m")).isZero();
    assertThat(cli.err()).contains("returns the columns [id], but it must return");

    assertThat(checkQuery(table, "SELECT idd FROM m")).isZero();
    assertThat(checkQuery(table, "SELECT id FROM mm")).isZero();
    assertThat(cli.err()).contains("no such column: idd", "no such table: mm");

    assertThat(checkQuery(table, "SELECT id FORM m")).isEqualTo(1);
    assertThat(cli.err()).contains("q in discovery." + table + " cannot be parsed");
  }

  @Test
  void acceptsMetadataAsATable() throws IOException {
    String file =
        file(
            VALID
                + """
                [discovery.node_meta]
                Rack = "r=12"
                [[discovery.services]]
                name = "web"
                meta = { version = 2 }
                """);
    assertThat(cli.execute("config", "check", "--show", "-c", file)).isZero();
    assertThat(cli.out()).contains("\"Rack=r=12\"", "\"version=2\"");
    assertThat(cli.err()).doesNotContain("unknown key");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          discovery.node_meta = { version = 1.10 } | such as { rack = "r12" }
          discovery.node_meta = { "a=b" = "c" }    | such as { rack = "r12" }
          discovery.node_meta.a.b = "c"            | such as { rack = "r12" }
          discovery.services.name = "web"          | write [[discovery.services]]
          discovery.services = "web"               | write [[discovery.services]]
          reaper.tables.retention = "1d"           | write [reaper.tables.NAME]
          """)
  void adviceForAWrongFormShowsTheRightOne(String line, String advice) throws IOException {
    assertThat(cli.execute("config", "check", "-c", file(line + "\n" + VALID))).isEqualTo(1);
    assertThat(cli.err()).contains(advice);
  }

  @Test
  void warnsAboutUnusableCertificates() throws IOException {
    String file =
        file(
            VALID.replace(
                "plaintext = \"on\"",
                "tls.insecure = true\n" + "tls.cert_file = 'none.pem'\ntls.key_file = 'none.key'"));
    assertThat(cli.execute("config", "check", "-c", file)).isZero();
    assertThat(cli.err()).contains("\nwarning: gossip.tls: cannot read none.pem");
  }

  @Test
  void showPrintsEffectiveSettingsAsEquivalentToml() throws IOException {
    assertThat(cli.execute("config", "check", "--show", "-c", file(VALID), "--db-path", "x"))
        .isZero();
    assertThat(cli.out())
        .containsPattern("db.path = \"x\" +# --db-path\n")
        .containsPattern("gossip.idle_timeout_secs = 7 +# .*c.toml line 9\n")
        .contains("# api.authorization.bearer-token is set and not shown #")
        .doesNotContain("s3cret");
    String shown = cli.out();
    var again = new Cli();
    assertThat(again.execute("config", "check", "--show", "-c", file(shown))).isZero();
    assertThat(values(again.out())).isEqualTo(values(shown));
  }

  private static List<String> values(String shown) {
    return shown
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.substring(0, line.lastIndexOf('#')).strip())
        .toList();
  }
}
