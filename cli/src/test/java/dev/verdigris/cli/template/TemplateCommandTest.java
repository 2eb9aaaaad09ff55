package dev.verdigris.cli.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.Cli;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `template` against an in-process node.
class TemplateCommandTest {
  private static Agent agent;
  private static String api;

  @TempDir private Path directory;
  private final Cli cli = new Cli();

  @BeforeAll
  static void start(@TempDir Path directory)
      throws IOException, AgentException, InterruptedException {
    Path schema =
        Files.writeString(
            directory.resolve("t.sql"),
            """
            CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, port INTEGER, load REAL,
                healthy INTEGER, data BLOB);
            """);
    agent =
        Agent.start(
            Config.parse(
                """
                db.path = "%1$s/t.db"
                db.schema_paths = ["%2$s"]
                api.bind_addr = "127.0.0.1:0"
                gossip.bind_addr = "127.0.0.1:0"
                gossip.plaintext = true
                admin.uds_path = "%1$s/s"
                """
                    .formatted(directory, schema),
                "test",
                Map.of()));
    api = AddressText.of(agent.apiAddresses().getFirst());
    assertThat(
            new Cli()
                .execute(
                    "exec",
                    "--api-addr=" + api,
                    """
                    INSERT INTO apps VALUES ('api', 8081, 2.0, 1, x'00ff'), ('web', 80, 0.5, NULL, NULL)
                    """))
        .isZero();
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  private int render(String template) throws IOException {
    Files.writeString(directory.resolve("t.rhai"), template);
    return cli.execute(
        "template", "--once", "--api-addr=" + api, directory + "/t.rhai:" + directory + "/out");
  }

  private String output() throws IOException {
    return Files.readString(directory.resolve("out"));
  }

  @Test
  void rendersQueryRowsToFile() throws IOException {
    assertThat(
            render(
                """
                <% for app in sql("SELECT * FROM apps WHERE load > 0 ORDER BY 1;") { %>
                - <%= app.name %> <%= app.port + 1 %> <%= app.load %> <%= app.data %>\
                <% if app.healthy { %> up<% } %>
                <% } %>
                web: <%= sql("SELECT port FROM apps WHERE name = ?", ["web"]).to_json() %>
                <%= sql("SELECT name FROM apps WHERE port=:p", #{p: 80}).to_csv() %>\
                """))
        .isZero();

    assertThat(output())
        .isEqualTo(
            """
            - api 8082 2 00ff up
            - web 81 0.5\s
            web: [{"port":80}]
            name
            web
            """);
    assertThat(cli.out()).endsWith("/out written, 63 bytes\n");
  }

  @Test
  void runsCommandOnlyWhenOutputChanges() throws IOException {
    Path template = Files.writeString(directory.resolve("a.rhai"), "<%= sql(\"SELECT 1\").len %>");
    Path runs = directory.resolve("runs");
    String spec = template + ":" + directory + "/a:sh -c 'echo a:b >> \"$0\"' " + runs;

    for (int i = 0; i < 2; i++) {
      assertThat(cli.execute("template", "-o", "--api-addr=" + api, spec)).isZero();
    }

    assertThat(runs).hasContent("a:b");
    assertThat(cli.out()).endsWith("/a is unchanged\n");
  }

  @Test
  void reportsFailedCommand() throws IOException {
    Path template = Files.writeString(directory.resolve("a.rhai"), "text");

    assertThat(
            cli.execute(
                "template",
                "-o",
                "--api-addr=" + api,
                template + ":" + directory + "/a:sh -c 'exit 4'"))
        .isEqualTo(1);

    assertThat(cli.err()).contains("/a ended with exit status 4");
  }

  @Test
  void laterRunRepeatsFailedCommandUntilItSucceeds() throws IOException {
    Path template = Files.writeString(directory.resolve("a.rhai"), "text");
    String spec = template + ":" + directory + "/a:test -e " + directory + "/running";

    assertThat(cli.execute("template", "-o", "--api-addr=" + api, spec)).isEqualTo(1);
    assertThat(cli.execute("template", "-o", "--api-addr=" + api, spec)).isEqualTo(1);
    Files.createFile(directory.resolve("running"));
    assertThat(cli.execute("template", "-o", "--api-addr=" + api, spec)).isZero();
  }

  @Test
  void checkKeepsRejectedContentOutOfTheFile() throws IOException {
    render("good");
    String spec = Files.writeString(directory.resolve("t.rhai"), "bad") + ":" + directory + "/out";

    assertThat(
            cli.execute(
                "template", "-o", "--api-addr=" + api, "--check=grep -q good {candidate}", spec))
        .isEqualTo(1);

    assertThat(output()).isEqualTo("good");
    assertThat(cli.err()).contains("the check for " + directory + "/out ended with exit status 1");
  }

  @Test
  void queryErrorHasSourcePositionAndCanBeCaught() throws IOException {
    render("kept");

    assertThat(render("a\n<%= sql(\"SELECT nope\") %>")).isEqualTo(1);
    assertThat(cli.err()).contains("/t.rhai:2:5: sql: no such column: nope");
    assertThat(output()).isEqualTo("kept");

    assertThat(render("<% try { sql(\"SELECT nope\") } catch { %>none<% } %>")).isZero();
    assertThat(output()).isEqualTo("none");
  }

  @Test
  void keepsOutputWhenNodeIsUnreachable() throws IOException {
    render("kept");

    Files.writeString(directory.resolve("t.rhai"), "<% try { sql(\"SELECT 1\") } catch { } %>lost");

    assertThat(
            cli.execute(
                "template",
                "--once",
                "--api-addr=127.0.0.1:1",
                directory + "/t.rhai:" + directory + "/out"))
        .isEqualTo(1);

    assertThat(cli.err()).contains("/t.rhai: cannot communicate with http://127.0.0.1:1");
    assertThat(output()).isEqualTo("kept");
  }

  @Test
  void failingTemplateDoesNotStopOthers() throws IOException {
    Path good = Files.writeString(directory.resolve("good.rhai"), "good");

    assertThat(
            cli.execute(
                "template",
                "--once",
                "--api-addr=" + api,
                directory + "/nothing:" + directory + "/x",
                good + ":" + directory + "/out"))
        .isEqualTo(1);

    assertThat(output()).isEqualTo("good");
    assertThat(cli.err()).contains("no such file: " + directory + "/nothing");
  }

  @Test
  void keepsOutputUpdatedUntilInterrupted() throws Exception {
    Path template =
        Files.writeString(
            directory.resolve("t.rhai"),
            "<%= sql(\"SELECT port FROM apps WHERE name = 'live'\").to_json() %>");
    Thread command =
        Thread.ofPlatform()
            .start(() ->
                cli.execute(
                    "template",
                    "--api-addr=" + api,
                    template + ":" + directory + "/out",
                    directory + "/missing:" + directory + "/other"));
    awaitOutput("[]");

    new Cli()
        .execute("exec", "--api-addr=" + api, "INSERT INTO apps (name, port) VALUES ('live', 1)");

    awaitOutput("[{\"port\":1}]");
    assertThat(cli.err()).contains("no such file: " + directory + "/missing; retrying in 1 s");
    command.interrupt();
    assertThat(command.join(Duration.ofSeconds(30))).isTrue();
  }

  private void awaitOutput(String text) {
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(directory.resolve("out")).hasContent(text));
  }

  @Test
  void rejectsInvalidTemplateArguments() {
    assertThat(cli.execute("template", "--once", "a")).isEqualTo(2);
    assertThat(cli.execute("template", "--once", "a:b", "c:b")).isEqualTo(2);
    assertThat(cli.execute("template", "--once", "a:b:echo '")).isEqualTo(2);
    assertThat(cli.err())
        .contains(
            "'a' is not SRC:DST or SRC:DST:CMD", "Two templates would write b", "Unclosed quote '");
  }
}
