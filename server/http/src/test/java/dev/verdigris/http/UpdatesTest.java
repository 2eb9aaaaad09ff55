package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.HashSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests `POST /v1/updates/{table}`. Case numbers are explained in [TransactionsTest].
@Timeout(120)
class UpdatesTest {
  private HttpNode node;

  @BeforeEach
  void start() throws IOException {
    node = HttpNode.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void write(String sql) {
    assertThat(node.transact("[\"" + sql + "\"]").statusCode()).isEqualTo(200);
  }

  @Test
  void cases114To120SendsChangedKeysToAllSubscribers() {
    try (StreamClient one = StreamClient.post(node, "/v1/updates/tests", "");
        StreamClient other = StreamClient.post(node, "/v1/updates/tests", "not even JSON");
        StreamClient wide = StreamClient.post(node, "/v1/updates/wide", "")) {
      assertThat(one.response.statusCode()).isEqualTo(200);
      assertThat(one.header("corro-query-id"))
          .hasSize(36)
          .isEqualTo(other.header("corro-query-id"))
          .isNotEqualTo(wide.header("corro-query-id"));
      write("INSERT INTO tests VALUES(1,'a')");
      assertThat(one.next(1)).containsExactly("{\"notify\":[\"update\",[1]]}");
      write("UPDATE tests SET text='a' WHERE id=1"); // A no-op update.
      write("DELETE FROM tests WHERE id=1");
      assertThat(one.next(1)).containsExactly("{\"notify\":[\"delete\",[1]]}");
      assertThat(other.next(2))
          .containsExactly("{\"notify\":[\"update\",[1]]}", "{\"notify\":[\"delete\",[1]]}");
      write("INSERT INTO wide(id1,id2) VALUES(x'01','k')");
      assertThat(wide.next(1)).containsExactly("{\"notify\":[\"update\",[[1],\"k\"]]}");
    }
  }

  /// Writes in quick succession may be coalesced into one event with the final state, which may
  /// then be repeated.
  @Test
  void case117InsertIsNeverSentAfterItsDelete() {
    try (StreamClient subscriber = StreamClient.post(node, "/v1/updates/tests", "")) {
      var deleted = new HashSet<String>();
      for (int id = 1; id <= 50; id++) {
        write("INSERT INTO tests VALUES(" + id + ",'a')");
        write("DELETE FROM tests WHERE id=" + id);
        String key = "[" + id + "]]}";
        while (!deleted.contains(key)) {
          String line = subscriber.next(1).getFirst();
          String eventKey = line.substring(line.indexOf(',') + 1);
          if (line.startsWith("{\"notify\":[\"delete\",")) {
            deleted.add(eventKey);
          } else {
            assertThat(line).startsWith("{\"notify\":[\"update\",");
            assertThat(deleted).doesNotContain(eventKey);
          }
        }
      }
    }
  }

  @Test
  void case118RejectsTableOutsideSchema() {
    HttpResponse<String> rejected =
        node.send(
            HttpRequest.newBuilder(node.uri("/v1/updates/no%20pe")).POST(BodyPublishers.noBody()));
    assertThat(rejected.statusCode()).isEqualTo(400);
    assertThat(rejected.body()).isEqualTo("{\"error\":\"table not found in schema: no pe\"}\n");
  }
}
