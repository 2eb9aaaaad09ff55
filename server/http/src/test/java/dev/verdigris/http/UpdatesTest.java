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

/// `POST /v1/updates/{table}`, case by case.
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
  void cases114To120KeysOfRowsThatChangeAreToldToAll() {
    try (Follower one = Follower.post(node, "/v1/updates/tests", "");
        Follower other = Follower.post(node, "/v1/updates/tests", "not even JSON");
        Follower wide = Follower.post(node, "/v1/updates/wide", "")) {
      assertThat(one.response.statusCode()).isEqualTo(200);
      assertThat(one.header("corro-query-id"))
          .hasSize(36)
          .isEqualTo(other.header("corro-query-id"))
          .isNotEqualTo(wide.header("corro-query-id"));
      write("INSERT INTO tests VALUES(1,'a')");
      assertThat(one.next(1)).containsExactly("{\"notify\":[\"update\",[1]]}");
      write("UPDATE tests SET text='a' WHERE id=1"); // changes nothing
      write("DELETE FROM tests WHERE id=1");
      assertThat(one.next(1)).containsExactly("{\"notify\":[\"delete\",[1]]}");
      assertThat(other.next(2))
          .containsExactly("{\"notify\":[\"update\",[1]]}", "{\"notify\":[\"delete\",[1]]}");
      write("INSERT INTO wide(id1,id2) VALUES(x'01','k')");
      assertThat(wide.next(1)).containsExactly("{\"notify\":[\"update\",[[1],\"k\"]]}");
    }
  }

  /// What is written so quickly may be told as one, by what became of it, and then once more.
  @Test
  void case117AnInsertIsNeverToldAfterItsDelete() {
    try (Follower follower = Follower.post(node, "/v1/updates/tests", "")) {
      var deleted = new HashSet<String>();
      for (int id = 1; id <= 50; id++) {
        write("INSERT INTO tests VALUES(" + id + ",'a')");
        write("DELETE FROM tests WHERE id=" + id);
        String key = "[" + id + "]]}";
        while (!deleted.contains(key)) {
          String line = follower.next(1).getFirst();
          String told = line.substring(line.indexOf(',') + 1);
          if (line.startsWith("{\"notify\":[\"delete\",")) {
            deleted.add(told);
          } else {
            assertThat(line).startsWith("{\"notify\":[\"update\",");
            assertThat(deleted).doesNotContain(told);
          }
        }
      }
    }
  }

  @Test
  void case118OnlyTablesOfTheSchemaAreFollowed() {
    HttpResponse<String> refused =
        node.send(
            HttpRequest.newBuilder(node.uri("/v1/updates/no%20pe")).POST(BodyPublishers.noBody()));
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).isEqualTo("{\"error\":\"table not found in schema: no pe\"}\n");
  }
}
