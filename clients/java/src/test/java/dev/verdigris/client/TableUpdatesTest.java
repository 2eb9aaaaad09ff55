package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.client.TableEvent.Changed;
import dev.verdigris.client.TableEvent.Deleted;
import dev.verdigris.client.TableEvent.Start;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class TableUpdatesTest {
  @Test
  void deliversStartEventAfterReconnecting() throws IOException {
    try (var node = new ScriptedNode()) {
      node.sendsThenDisconnects(
              "{\"notify\":[\"update\",[1,\"a\"]]}\n{\"notify\":[\"delete\",[2,\"b\"]]}\n")
          .sendsAndStaysOpen("{\"notify\":[\"update\",[3,\"c\"]]}\n");
      var events = new ArrayList<TableEvent>();
      try (TableUpdates updates =
          new VerdigrisClient(node.uri(), null).updates("my table", StreamOptions.DEFAULT)) {
        while (events.size() < 5) {
          events.add(updates.iterator().next());
        }
      }
      assertThat(events)
          .containsExactly(
              new Start(),
              new Changed(List.of(1L, "a")),
              new Deleted(List.of(2L, "b")),
              new Start(),
              new Changed(List.of(3L, "c")));
      assertThat(node.requests).containsOnly("/v1/updates/my%20table ");
    }
  }
}
