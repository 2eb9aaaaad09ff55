package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SmallNodeTest {
  @Test
  @Tag("long")
  void rejectsManyLargeValuesInOneRowOnEveryRoute(@TempDir Path directory) throws Exception {
    var wide = Statement.of("SELECT 1" + ", zeroblob(1000000) || 'x'".repeat(32) + " FROM things");
    String reason = "its share of this small node's memory";
    try (var node = new DevProcess(directory, Map.of("VERDIGRIS_MEMORY_LIMIT_MIB", "192"))) {
      var client = new VerdigrisClient(URI.create("http://" + node.api), null);
      client.transact(List.of(Statement.of("INSERT INTO things (id) VALUES (1)")), null);

      assertThatThrownBy(() -> client.query(wide, null, _ -> {})).hasMessageContaining(reason);
      assertThatThrownBy(() -> client.transact(List.of(wide), null)).hasMessageContaining(reason);
      assertThatThrownBy(() -> readFirstResult(client, wide)).hasMessageContaining(reason);
    }
  }

  private static void readFirstResult(VerdigrisClient client, Statement query) {
    try (var subscription = client.subscribe(query)) {
      for (var event : subscription) {
        if (event instanceof LiveEvent.Complete) {
          return;
        }
      }
    }
  }
}
