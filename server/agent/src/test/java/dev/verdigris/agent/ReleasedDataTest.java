package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.client.Position;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.database.DatabaseCheck;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Opens data directories that released versions wrote, one for each database format. In format 4,
/// the column `port` was altered from INTEGER to TEXT.
class ReleasedDataTest {
  @TempDir private Path directory;

  private void unpack(String format, String name, String target) throws IOException {
    Path file = directory.resolve(target);
    Files.createDirectories(file.getParent());
    try (var compressed =
        ReleasedDataTest.class.getResourceAsStream("/released/" + format + "/" + name + ".gz")) {
      assertThat(compressed).isNotNull();
      Files.copy(new GZIPInputStream(compressed), file);
    }
  }

  private static String rows(Agent agent, String sql) {
    return agent
        .store()
        .<String, RuntimeException>query(
            Deadline.NONE,
            session -> {
              var text = new StringBuilder();
              try (var rows = session.prepare(sql)) {
                while (rows.step()) {
                  text.append(rows.columnText(0)).append(' ');
                }
              }
              return text.toString().strip();
            });
  }

  @ParameterizedTest
  @Timeout(120)
  @CsvSource({
    "3, 64c0fd68-28b5-42ee-ab4a-85e16ced3533, 1, api:integer:7 db:integer:5432 web:integer:82",
    "4, 9eb89cea-d525-45d8-9f83-12386679c987, 5, api:text:7 db:text:x web:text:82"
  })
  void opensReleasedFormatWithoutDataLoss(
      String format, String subscription, long changes, String apps) throws Exception {
    unpack(format, "state.db", "state.db");
    unpack(format, "live.db", "subscriptions/live.db");
    Path database = directory.resolve("state.db");
    assertThat(DatabaseCheck.run(database, CheckProgress.NONE).findings()).isEmpty();
    try (Agent agent =
        Agent.start(
            Config.parse(
                """
                db.path = '%1$s/state.db'
                api.bind_addr = '127.0.0.1:0'
                gossip.bind_addr = '127.0.0.1:0'
                gossip.plaintext = true
                admin.uds_path = '%1$s/admin.sock'
                """
                    .formatted(directory),
                "test",
                Map.of()))) {
      assertThat(
              rows(
                  agent,
                  "SELECT name || ':' || typeof(port) || ':' || port FROM app" + " ORDER BY name"))
          .isEqualTo(apps);
      assertThat(rows(agent, "SELECT count(*) >= 0 FROM crsql_tracked_peers"))
          .as("a view that the release did not have")
          .isEqualTo("1");
      assertThat(rows(agent, "SELECT id || name FROM guest")).isEqualTo("1Ida");
      assertThat(rows(agent, "SELECT a || b FROM pair ORDER BY b")).isEqualTo("Key1 other2");

      var node = URI.create("http:/" + agent.apiAddresses().getFirst());
      var client = new VerdigrisClient(node, null);
      try (var live =
          client.subscribe(
              Statement.of("SELECT name, port FROM app"),
              StreamOptions.DEFAULT.from(new Position(node, subscription, changes)))) {
        client.transact(List.of(Statement.of("UPDATE app SET port = 90 WHERE name = 'web'")), null);
        assertThat(live.iterator().next())
            .hasToString(
                "Change[kind=UPDATE, rowId=1,"
                    + " values=[web, 90], changeId="
                    + (changes + 1)
                    + "]");
      }
      assertThat(rows(agent, "SELECT x FROM plain"))
          .as("the row that a trigger inserted")
          .isEqualTo("1 db");
    }
    assertThat(DatabaseCheck.run(database, CheckProgress.NONE).findings()).isEmpty();
  }
}
