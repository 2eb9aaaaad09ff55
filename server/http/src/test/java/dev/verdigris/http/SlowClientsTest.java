package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.http.HttpLimits.Results;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests clients that read their responses slowly or not at all.
class SlowClientsTest {
  @Test
  void case67StalledClientsDoNotBlockOthers() throws IOException {
    try (HttpNode node = HttpNode.start()) {
      List<RawClient> stalled = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        var client = new RawClient(node.address());
        client.send(RawClient.post(QueryHandler.PATH, HttpNode.LARGE));
        stalled.add(client);
      }
      assertThat(node.transact("[\"INSERT INTO tests VALUES(1,'a')\"]").statusCode())
          .isEqualTo(200);
      assertThat(QueriesTest.rows(node.queryOnReader("\"SELECT text FROM tests\"").body()))
          .containsExactly("[\"a\"]");
      for (RawClient client : stalled) {
        client.close();
      }
    }
  }

  @Test
  void disconnectsStalledClient() throws IOException {
    try (HttpNode node =
            HttpNode.start(
                results(
                    new Results(
                        8, 1L << 30, 1L << 30, Duration.ofSeconds(10), Duration.ofSeconds(2))));
        var client = new RawClient(node.address())) {
      client.send(RawClient.post(QueryHandler.PATH, HttpNode.LARGE));
      assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
      HttpNode.await().until(() -> node.server.openConnections() == 0);
    }
  }

  @Test
  void resultEndsWithErrorAtSpillLimit() throws IOException {
    try (HttpNode node =
            HttpNode.withOneReader(
                results(
                    new Results(
                        8, 1L << 20, 1L << 20, Duration.ofMillis(200), Duration.ofMinutes(5))));
        var client = new RawClient(node.address())) {
      assertThat(lastLineReadLate(node, client))
          .contains("{\"error\":\"the client reads the result too slowly");
    }
  }

  /// The client would parse an error message as part of the row.
  @Test
  void disconnectsSlowClientInMiddleOfLargeRow() throws IOException {
    try (HttpNode node =
            HttpNode.withOneReader(
                results(
                    new Results(
                        8, 1L << 20, 1L << 20, Duration.ofMillis(200), Duration.ofMinutes(5))));
        var client = new RawClient(node.address())) {
      client.send(RawClient.post(QueryHandler.PATH, "\"SELECT hex(zeroblob(8000000))\""));
      assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
      awaitReaderReleased(node);
      assertThat(client.readUntil("\r\n0\r\n\r\n")).doesNotContain("error", "eoq");
    }
  }

  @Test
  void reportsFailureToCreateSpillFile() throws IOException {
    try (HttpNode node = HttpNode.withOneReader(HttpLimits.DEFAULT);
        var client = new RawClient(node.address())) {
      Files.delete(node.directory.resolve("spill"));
      assertThat(lastLineReadLate(node, client))
          .contains("{\"error\":\"cannot create a spill file");
    }
  }

  private static void awaitReaderReleased(HttpNode node) {
    HttpNode.await().until(() -> node.store.statements().list().isEmpty());
    assertThat(node.queryOnReader("\"SELECT 1\"").statusCode()).isEqualTo(200);
  }

  /// Returns the last line of a large result that the client starts reading only after the query
  /// has finished.
  private static String lastLineReadLate(HttpNode node, RawClient client) throws IOException {
    client.send(RawClient.post(QueryHandler.PATH, HttpNode.LARGE));
    assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
    awaitReaderReleased(node);
    return client
        .readUntil("\r\n0\r\n\r\n")
        .lines()
        .filter(line -> line.startsWith("{"))
        .reduce("", (_, last) -> last);
  }

  @Test
  void disconnectCancelsQuery() throws IOException {
    try (HttpNode node = HttpNode.start()) {
      for (int i = 0; i < 8; i++) { // Twice the number of read connections.
        try (var client = new RawClient(node.address())) {
          client.send(RawClient.post(QueryHandler.PATH + "?timeout=0", HttpNode.ENDLESS));
          assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
          client.reset();
        }
      }
      awaitReaderReleased(node);
    }
  }

  @Test
  void disconnectCancelsTransaction() throws IOException {
    try (HttpNode node = HttpNode.start()) {
      try (var client = new RawClient(node.address())) {
        client.send(
            RawClient.post(
                TransactionHandler.PATH,
                "[\"WITH RECURSIVE n(i) AS (VALUES(1)"
                    + " UNION ALL SELECT i+1 FROM n) INSERT INTO tests(id) SELECT i FROM n"
                    + " WHERE i < 0\"]"));
        HttpNode.await().until(() -> writerIsBusy(node));
        client.reset();
      }
      assertThat(node.transact("[\"INSERT INTO tests(id) VALUES(1)\"]").statusCode())
          .isEqualTo(200);
    }
  }

  @Test
  void rejectsQueryAtResultStreamLimit() throws IOException {
    try (HttpNode node =
            HttpNode.start(
                results(
                    new Results(
                        1, 1L << 30, 1L << 30, Duration.ofSeconds(10), Duration.ofSeconds(30))));
        var client = new RawClient(node.address())) {
      client.send(RawClient.post(QueryHandler.PATH, HttpNode.LARGE));
      assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
      assertThat(node.query(HttpNode.LARGE).statusCode()).isEqualTo(503);
    }
  }

  private static HttpLimits results(Results results) {
    return new HttpLimits(
        HttpLimits.Connections.DEFAULT,
        HttpLimits.Requests.DEFAULT,
        results,
        HttpLimits.Streams.DEFAULT);
  }

  private static boolean writerIsBusy(HttpNode node) {
    try {
      node.store.transact(Deadline.after(Duration.ofMillis(100)), _ -> true);
      return false;
    } catch (StoreException _) {
      return true;
    }
  }
}
