package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.access.TokenHash;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the templates in the configuration of a node whose API requires a token.
class TemplateFilesTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir private Path folder;
  private Path file;
  private Agent agent;
  private VerdigrisClient api;

  @BeforeEach
  void start() throws Exception {
    Files.writeString(
        folder.resolve("t.sql"), "CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY);");
    Files.writeString(
        folder.resolve("count.rhai"), "<%= sql(\"SELECT count(*) AS n FROM apps\")[0].n %> apps");
    Files.writeString(folder.resolve("broken.rhai"), "<% for");
    file = folder.resolve("node.toml");
    configure("count", "broken");
    agent = Agent.start(Config.load(file, Map.of()));
    InetSocketAddress address = agent.apiAddresses().getFirst();
    api = new VerdigrisClient(URI.create("http://127.0.0.1:" + address.getPort()), "secret");
  }

  @AfterEach
  void stop() {
    agent.close();
  }

  private void configure(String... templates) throws IOException {
    var text =
        new StringBuilder(
            """
            db.path = "%1$s/t.db"
            db.schema_paths = ["%1$s/t.sql"]
            api.bind_addr = "127.0.0.1:0"
            gossip.bind_addr = "127.0.0.1:0"
            gossip.plaintext = true
            admin.uds_path = "%1$s/s"
            [[access.users]]
            name = "app"
            role = "write"
            tokens = ["%2$s"]
            """
                .formatted(folder, TokenHash.of("secret").text()));
    for (String name : templates) {
      text.append(
          """
          [[templates]]
          source = "%1$s/%2$s.rhai"
          target = "%1$s/%2$s.txt"
          """
              .formatted(folder, name));
    }
    Files.writeString(file, text);
  }

  private void awaitText(String name, String text) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(folder.resolve(name + ".txt")).hasContent(text));
  }

  private String status() {
    var answers = new StringBuilder();
    try (AdminClient admin = AdminClient.connect(folder.resolve("s"))) {
      admin.ask(
          "{\"Templates\":\"Status\"}",
          new AdminClient.Replies() {
            @Override
            public void log(String message) {
              answers.append(message);
            }

            @Override
            public void json(@Nullable Object value) {
              answers.append(value);
            }
          });
    }
    return answers.toString();
  }

  @Test
  void theNodeKeepsFilesAsItsRowsAreAndTellsHowTheyAre() {
    awaitText("count", "0 apps");
    api.transact(List.of(Statement.of("INSERT INTO apps VALUES ('web')")), null);
    awaitText("count", "1 apps");

    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(status())
                    .contains(
                        "state=current",
                        "written=2",
                        "bytes=6",
                        "state=failing",
                        "/broken.rhai:1:1: the tag is not closed"));
  }

  @Test
  void templatesThatComeIntoTheConfigurationAreTakenUp() throws IOException {
    awaitText("count", "0 apps");
    Files.writeString(folder.resolve("new.rhai"), "new");
    configure("new");

    agent.reload();

    awaitText("new", "new");
    assertThat(status()).contains("/new.rhai").doesNotContain("/count.rhai");
  }
}
