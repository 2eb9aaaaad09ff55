package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.config.Config;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.live.Start;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs nodes whose databases are in one directory.
class SharedDirectoryTest {
  private static final String QUERY = "SELECT id FROM t";

  @TempDir private Path directory;
  @TempDir private Path schema;

  @BeforeEach
  void writeSchema() throws IOException {
    Files.writeString(schema.resolve("t.sql"), "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);");
  }

  @Test
  void everyFileIsNamedAfterItsDatabase() throws Exception {
    try (Agent a = start("a", "");
        Stream<Path> files = Files.walk(directory)) {
      subscribe(a);
      assertThat(
              files.filter(Files::isRegularFile).map(file -> directory.relativize(file).toString()))
          .contains("subscriptions/a.db/live.db")
          .allMatch(name -> name.contains("a.db"));
      assertThat(directory.resolve("spill/a.db")).isDirectory();
    }
  }

  @Test
  void secondNodeCannotUseTheSameSubscriptionsPath() throws Exception {
    try (Agent _ = start("a", sharedPath())) {
      assertThatThrownBy(() -> start("b", sharedPath()))
          .isInstanceOf(AgentException.class)
          .hasMessageContainingAll("another node is using", "db.subscriptions_path");
    }
  }

  @Test
  void onlyNodeTakesOverTheFormerDefaultDirectory() throws Exception {
    try (Agent a = start("a", sharedPath())) {
      subscribe(a);
    }
    try (Agent a = start("a", "")) {
      assertThat(queries(a)).containsExactly(QUERY);
    }
  }

  @Test
  void nodeLeavesTheFormerDefaultDirectoryToItsNeighbor() throws Exception {
    try (Agent a = start("a", sharedPath())) {
      subscribe(a);
      try (Agent b = start("b", "")) {
        assertThat(queries(b)).isEmpty();
      }
      assertThat(directory.resolve("subscriptions/live.db")).exists();
    }
  }

  private String sharedPath() {
    return "db.subscriptions_path = '" + directory.resolve("subscriptions") + "'";
  }

  private static void subscribe(Agent agent) {
    agent.node().liveQueries().subscribe(QUERY, Statement::expandedSql, new Start.Changes());
  }

  private static List<String> queries(Agent agent) {
    return agent.node().liveQueries().list().stream().map(LiveInfo::sql).toList();
  }

  private Agent start(String name, String line) throws AgentException, InterruptedException {
    String config =
        """
        db.path = '%1$s.db'
        db.schema_paths = ['%2$s']
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        admin.uds_path = '%1$s.db.sock'
        """
            .formatted(directory.resolve(name), schema);
    return Agent.start(Config.parse(config + line, name, Map.of()));
  }
}
