package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.http.HttpLimits.Requests;
import dev.verdigris.http.HttpLimits.Results;
import dev.verdigris.http.result.ReturnedRows;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests what a transaction reports about the rows it wrote: `RETURNING` rows and generated keys.
class ReturnedRowsTest {
  private static final Pattern KEY = Pattern.compile("\"last_insert_rowid\":(\\d+)");

  /// A small request with a 700 KB response.
  private static final String LONG =
      "[\"INSERT INTO tests(id) SELECT value FROM" + " generate_series(1, 100000) RETURNING id\"]";

  private HttpNode node;

  @BeforeEach
  void start() throws IOException {
    node = HttpNode.start();
    var schema = new ArrayList<>(HttpNode.SCHEMA);
    schema.add("CREATE TABLE guest(id INTEGER NOT NULL PRIMARY KEY, name TEXT)");
    schema.add("CREATE TABLE note(id INTEGER NOT NULL PRIMARY KEY, guest INTEGER)");
    node.store.applySchema(Deadline.NONE, schema);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /// Runs the statements and returns their results without the timings.
  private String results(String statements) {
    HttpResponse<String> response = node.transact(statements);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body().replaceAll("\"time\":[^,}]+", "T").replaceAll("],T.*", "]");
  }

  @Test
  void eachStatementReturnsItsColumnsAndRows() {
    assertThat(
            results(
                "[\"INSERT INTO wide(id1, id2, float) VALUES (x'01ff', 'é\\\"', 2)"
                    + ", (x'', 'b', 0.5) RETURNING *, int + 1 AS more\","
                    + "\"UPDATE wide SET int = 7 WHERE id2 = 'b'\","
                    + "\"DELETE FROM wide WHERE id2 = 'absent' RETURNING id2\"]"))
        .isEqualTo(
            "{\"results\":[{\"rows_affected\":2,T,"
                + "\"columns\":[\"id1\",\"id2\",\"int\",\"float\",\"blob\",\"more\"],"
                + "\"rows\":[[[1,255],\"é\\\"\",1,2.0,null,2],[[],\"b\",1,0.5,null,2]]},"
                + "{\"rows_affected\":1,T},"
                + "{\"rows_affected\":0,T,\"columns\":[\"id2\"],\"rows\":[]}]");
  }

  @Test
  void reportsGeneratedKeyButNotExplicitKey() {
    String results =
        results(
            "[\"INSERT INTO guest(name) VALUES ('Ida'), ('Tom')\","
                + "\"INSERT INTO guest(id) VALUES (7)\",\"UPDATE guest SET name = 'Eve'\"]");
    String key =
        QueriesTest.rows(node.query("\"SELECT max(id) FROM guest\"").body())
            .getFirst()
            .replaceAll("\\D", "");
    assertThat(results)
        .isEqualTo(
            "{\"results\":["
                + "{\"rows_affected\":2,T,\"last_insert_rowid\":"
                + key
                + "},"
                + "{\"rows_affected\":1,T},{\"rows_affected\":3,T}]");
  }

  @Test
  void laterStatementsCanUseLastInsertRowid() {
    List<String> keys =
        KEY.matcher(
                results(
                    "[\"INSERT INTO guest(name) VALUES ('Ida')\","
                        + "\"UPDATE guest SET name = 'Eve'\","
                        + "\"INSERT INTO note(guest) VALUES (last_insert_rowid())\"]"))
            .results()
            .map((MatchResult found) -> found.group(1))
            .toList();
    assertThat(keys).hasSize(2);
    assertThat(QueriesTest.rows(node.query("\"SELECT id, guest FROM note\"").body()))
        .containsExactly("[" + keys.getLast() + "," + keys.getFirst() + "]");
  }

  @Test
  void returningStarIncludesNewlyAddedColumn() {
    String insert = "[\"INSERT OR REPLACE INTO tests(id) VALUES (1) RETURNING *\"]";
    assertThat(results(insert)).contains("\"columns\":[\"id\",\"text\"],\"rows\":[[1,\"\"]]");
    node.addColumn("tests", "more INTEGER DEFAULT 5");
    assertThat(results(insert))
        .contains("\"columns\":[\"id\",\"text\",\"more\"],\"rows\":[[1,\"\",5]]");
  }

  @Test
  void largeResponseToSmallRequestIsComplete() {
    assertThat(results(LONG)).endsWith(",[99999],[100000]]}]");
  }

  @Test
  void oversizedReturningResultRollsBackTransaction() {
    HttpResponse<String> rejected =
        node.transact(
            "[\"INSERT INTO tests(id) SELECT value FROM"
                + " generate_series(1, 9) RETURNING hex(zeroblob(4000000))\"]");
    assertThat(rejected.statusCode()).isEqualTo(413);
    assertThat(rejected.body())
        .contains("can return at most " + (ReturnedRows.BYTES_MAX >> 20) + " MiB with RETURNING");
    assertThat(results("[\"DELETE FROM tests RETURNING id\"]")).contains("\"rows\":[]");
  }

  @Test
  void smallMemoryBudgetRejectsOnlyLargeResponses() throws IOException {
    var requests =
        new Requests(128, 1 << 20, 1 << 20, Duration.ofSeconds(1), Duration.ofSeconds(30));
    try (HttpNode small =
        HttpNode.start(
            new HttpLimits(
                HttpLimits.Connections.DEFAULT,
                requests,
                Results.DEFAULT,
                HttpLimits.Streams.DEFAULT))) {
      HttpResponse<String> rejected = small.transact(LONG);
      assertThat(rejected.statusCode()).isEqualTo(503);
      assertThat(rejected.body()).contains("nothing was changed");
      assertThat(small.transact("[\"INSERT INTO tests(id) VALUES (1) RETURNING id\"]").body())
          .contains("\"rows\":[[1]]");
    }
  }

  @Test
  void disconnectsClientThatDoesNotReadLargeResponse() throws IOException {
    var results = new Results(8, 1L << 30, 1L << 30, Duration.ofSeconds(10), Duration.ofSeconds(1));
    try (HttpNode shortTimeoutNode =
            HttpNode.start(
                new HttpLimits(
                    HttpLimits.Connections.DEFAULT,
                    Requests.DEFAULT,
                    results,
                    HttpLimits.Streams.DEFAULT));
        var client = new RawClient(shortTimeoutNode.address())) {
      client.send(
          RawClient.post(
              TransactionHandler.PATH,
              "[\"INSERT INTO tests(id) VALUES (1), (2)" + " RETURNING hex(zeroblob(3500000))\"]"));
      assertThat(client.readUntil("\r\n")).startsWith("HTTP/1.1 200");
      HttpNode.await().until(() -> shortTimeoutNode.server.openConnections() == 0);
    }
  }
}
