package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ByteArrayParametersTest {
  private static HttpNode node;

  @BeforeAll
  static void start() throws IOException {
    node = HttpNode.start();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " ==> ",
      quoteCharacter = '\0',
      textBlock =
          """
          SELECT sum(value) FROM json_each(?) ==> [[19,55]] ==> [74]
          SELECT sum(value) FROM JSON_TREE(?) WHERE atom ==> [[1]] ==> [1]
          SELECT count(*) FROM json_each(?) ==> [[]] ==> [0]
          SELECT json_array_length(:ids) ==> {":ids":[19,55]} ==> [2]
          SELECT ? ->> 1 ==> [[19,55]] ==> [55]
          SELECT json_extract((?2), '$[0]'), hex(?1) ==> [[19,55],[19,55]] ==> [19,"1337"]
          SELECT json_array_length(coalesce(?, '[]')) ==> [[19,55]] ==> [2]
          SELECT json_array_length(CASE WHEN 1 THEN ? END) ==> [[19,55]] ==> [2]
          SELECT json_array_length((SELECT ?)) ==> [[19,55]] ==> [2]
          SELECT json_array_length(p.ids) FROM (SELECT ? AS ids) p ==> [[19,55]] ==> [2]
          SELECT json_array_length(column1) FROM (VALUES (?)) ==> [[19,55]] ==> [2]
          WITH p(k, v) AS (VALUES (?, ?)) SELECT hex(k), v ->> 0 FROM p ==> [[1],[19,55]] ==> ["01",19]
          WITH p(v) AS (SELECT ?), q AS (SELECT v w FROM p) SELECT json(w) FROM q ==> [[19,55]] ==> ["[19,55]"]
          SELECT json_array(hex(?)), typeof(?) ==> [[19,55],[19,55]] ==> ["[\\"1337\\"]","blob"]
          SELECT json((SELECT 1 WHERE x'1337' = ?)) ==> [[19,55]] ==> ["1"]
          SELECT json(CAST(? AS BLOB)) ==> [[43,19,55]] ==> ["[7]"]
          SELECT json(?) ==> [[43,19,55]] ==> parameter 1 is used as JSON, but is ambiguous
          SELECT json(?) ==> [[91,55,93]] ==> parameter 1 is used as JSON, but is ambiguous
          """)
  void arrayIsJsonOnlyWhereItIsUsedAsJson(String sql, String parameters, String expected) {
    assertThat(node.query("[\"" + sql + "\"," + parameters + "]").body()).contains(expected);
  }

  @Test
  void transactionsAndLiveQueriesReadTheArrayAsJson() {
    node.transact("[[\"INSERT INTO tests(id) SELECT value FROM json_each(?)\", [[19,55]]]]");
    node.transact("[\"INSERT INTO tests(id) VALUES (7)\"]");

    try (var stream =
        StreamClient.post(
            node,
            SubscriptionHandler.PATH,
            "[\"SELECT sum(id) FROM tests WHERE id IN (SELECT value FROM json_each(?))\","
                + " [[19,55]]]")) {
      assertThat(stream.next(2).getLast()).contains("[74]");
    }
  }
}
