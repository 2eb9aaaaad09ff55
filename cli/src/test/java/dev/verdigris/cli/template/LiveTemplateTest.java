package dev.verdigris.cli.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.Cli;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.templates.HttpQuerySource;
import dev.verdigris.templates.LiveTemplates;
import dev.verdigris.templates.Template;
import dev.verdigris.templates.TemplateGroup;
import dev.verdigris.templates.TemplateListener;
import dev.verdigris.templates.TemplateStatus;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a live template against an in-process node, using a simulated clock.
class LiveTemplateTest implements TemplateListener {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String LIST =
      "<% for app in sql(\"SELECT * FROM apps ORDER BY name\") { %>\n"
          + "- <%= app.name %>:<%= app.port %>\n<% } %>";

  @TempDir private Path directory;
  private final List<String> failures = new ArrayList<>();
  private Path source;
  private Path target;
  private int port;
  private VerdigrisClient api;
  private Agent agent;
  private TemplateGroup live;
  private int renderings;
  private long now;

  @BeforeEach
  void start() throws IOException, AgentException, InterruptedException {
    Files.writeString(
        directory.resolve("t.sql"),
        "CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, port INTEGER);");
    port = ReservedPort.reserve().number();
    agent = startNode();
    api = new VerdigrisClient(URI.create("http://127.0.0.1:" + port), null);
    source = Files.writeString(directory.resolve("t.rhai"), LIST);
    target = directory.resolve("out");
    live =
        new TemplateGroup(
            List.of(TemplateStatus.starting(new Template(source, target, List.of()))),
            _ -> new HttpQuerySource(api),
            this,
            () -> now);
  }

  @AfterEach
  void stop() {
    live.close();
    agent.close();
  }

  private Agent startNode() throws AgentException, InterruptedException {
    return Agent.start(
        Config.parse(
            """
            db.path = "%1$s/t.db"
            db.schema_paths = ["%1$s/t.sql"]
            api.bind_addr = "127.0.0.1:%2$d"
            gossip.bind_addr = "127.0.0.1:0"
            gossip.plaintext = true
            admin.uds_path = "%1$s/s"
            """
                .formatted(directory, port),
            "test",
            Map.of()));
  }

  private void write(String sql) {
    api.transact(List.of(Statement.of(sql)), null);
  }

  private void advanceClock(Duration time) throws InterruptedException {
    now += time.toNanos();
    live.step();
  }

  private void awaitOutput(String text) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(10, TimeUnit.MILLISECONDS)
        .untilAsserted(() -> {
          advanceClock(Duration.ofSeconds(1));
          assertThat(target).hasContent(text);
        });
  }

  @Test
  void outputTracksRowAndTemplateChanges() throws IOException {
    write("INSERT INTO apps VALUES ('web', 80)");
    awaitOutput("- web:80\n");
    write("UPDATE apps SET port = 81");
    awaitOutput("- web:81\n");
    Files.writeString(source, "<%= sql(\"SELECT count(*) AS n FROM apps\")[0].n %> apps");
    awaitOutput("1 apps");
    write("INSERT INTO apps VALUES ('api', 8080)");
    awaitOutput("2 apps");

    assertThat(live.subscriptionCount())
        .as("the subscription to the first query is closed")
        .isEqualTo(1);
    assertThat(failures).isEmpty();
  }

  @Test
  void doesNotRenderWithoutChanges() throws InterruptedException {
    awaitOutput("");
    int before = renderings;

    for (int i = 0; i < 100; i++) {
      advanceClock(Duration.ofHours(1));
    }

    assertThat(renderings).isEqualTo(before);
  }

  @Test
  void keepsLastOutputWhileTemplateIsInvalid() throws Exception {
    write("INSERT INTO apps VALUES ('web', 80)");
    awaitOutput("- web:80\n");
    Files.writeString(source, "<% for");
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          advanceClock(Duration.ofSeconds(1));
          return !failures.isEmpty();
        });

    assertThat(target).hasContent("- web:80\n");
    assertThat(failures.getFirst()).contains("/t.rhai:1:1: ");

    Files.writeString(source, "good");
    awaitOutput("good");
  }

  @Test
  void pollsNonDeterministicQueryEveryMinute() throws Exception {
    Files.writeString(source, "<%= sql(\"SELECT random() AS r\")[0].r %>");
    advanceClock(Duration.ZERO);
    String first = Files.readString(target);

    advanceClock(Duration.ofSeconds(59));
    assertThat(target).hasContent(first);
    advanceClock(Duration.ofSeconds(2));
    assertThat(Files.readString(target)).isNotEqualTo(first);
  }

  /// Simulates a day with one event every five minutes.
  @Test
  @Tag("long")
  void outputMatchesFreshRenderAfterChangesEditsAndRestarts() throws Exception {
    var random = new Random(17);
    for (int i = 0; i < 288; i++) {
      if (i % 72 == 50) {
        agent.close();
        advanceClock(Duration.ofMinutes(1));
        agent = startNode();
      }
      String name = "'app-" + random.nextInt(20) + "'";
      switch (random.nextInt(8)) {
        case 0 -> Files.writeString(source, "edition " + i + "\n" + LIST);
        case 1, 2 -> write("DELETE FROM apps WHERE name = " + name);
        default ->
            write(
                "INSERT INTO apps VALUES ("
                    + name
                    + ", "
                    + i
                    + ") ON CONFLICT DO UPDATE SET port = excluded.port");
      }
      advanceClock(Duration.ofMinutes(5));
    }

    awaitOutput(renderFromScratch());
    assertThat(live.subscriptionCount()).isEqualTo(1);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          var cli = new Cli();
          cli.execute("subs", "list", "--admin-path=" + directory.resolve("s"));
          assertThat(cli.out())
              .containsOnlyOnce("\"followers\": 1")
              .doesNotContainPattern("\"followers\": [2-9]");
        });
  }

  private String renderFromScratch() throws IOException, InterruptedException {
    Path other = directory.resolve("fresh");
    try (var templates = new LiveTemplates(_ -> new HttpQuerySource(api), this)) {
      templates.runOnce(List.of(new Template(source, other, List.of())));
    }
    return Files.readString(other);
  }

  @Override
  public void rendered(Template template, boolean isWritten, long bytes) {
    renderings++;
  }

  @Override
  public void failed(
      Template template, Stage stage, String reason, boolean isRepeated, Duration retryIn) {
    failures.add(reason);
  }

  @Override
  public void edited(Template template) {
    failures.add("edited");
  }

  @Override
  public void printed(Template template, String line) {
    failures.add("printed " + line);
  }
}
