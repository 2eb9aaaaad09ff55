package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.store.Deadline;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the events that the publishing thread writes to the socket itself.
class DirectSendTest {
  /// Together, these events exceed the socket buffers, so one of them is written only in part.
  private static final int EVENTS = 600;

  private static final int TEXT_CHARS = 15_000;

  @Test
  @Timeout(120)
  void pausedClientNeitherBlocksWriterNorLosesEvents() throws IOException {
    try (HttpNode node = HttpNode.start();
        var client =
            StreamClient.post(
                node,
                SubscriptionHandler.PATH
                    + "?heartbeat=60", // Otherwise each event waits for the disk.
                "\"SELECT id, hex(zeroblob(" + TEXT_CHARS / 2 + ")) FROM tests\"")) {
      assertThat(client.next(2).getLast()).startsWith("{\"eoq\"");
      for (int id = 1; id <= EVENTS; id++) {
        insert(node, id);
      }
      for (int id = 1; id <= EVENTS; id++) {
        assertThat(client.next(1)).containsExactly(event(id));
      }
      insert(node, EVENTS + 1);
      assertThat(client.next(1)).containsExactly(event(EVENTS + 1));
    }
  }

  private static void insert(HttpNode node, int id) {
    node.store.transact(
        Deadline.NONE, session -> session.execute("INSERT INTO tests(id) VALUES (" + id + ")"));
    node.live.awaitPublished();
  }

  private static String event(int id) {
    return "{\"change\":[\"insert\",%1$d,[%1$d,\"%2$s\"],%1$d]}"
        .formatted(id, "0".repeat(TEXT_CHARS));
  }
}
