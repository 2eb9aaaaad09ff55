package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeepAliveTest {
  private static final String REQUEST =
      """
      POST /v1/queries HTTP/1.1\r
      host: localhost\r
      content-type: application/json\r
      content-length: 10\r
      \r
      "SELECT 1\"\
      """;

  @Test
  void connectionServesSequentialRequests() throws IOException {
    try (var node = HttpNode.start();
        var socket = new Socket(node.address().getAddress(), node.address().getPort())) {
      socket.setSoTimeout(60_000);
      var in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      for (int request = 0; request < 3; request++) {
        socket.getOutputStream().write(REQUEST.getBytes(StandardCharsets.UTF_8));
        String line = in.readLine();
        while (!line.startsWith("HTTP/1.1")) { // Skip the last chunk of the previous response.
          line = in.readLine();
        }
        assertThat(line).isEqualTo("HTTP/1.1 200 OK");
        while (!line.startsWith("{\"eoq\"")) {
          line = in.readLine();
        }
      }
    }
  }

  @Test
  void errorResponseIsSameWithCachedRequestHead() throws IOException {
    try (var node = HttpNode.start()) {
      for (String body :
          List.of(
              "[",
              "[1]",
              "[]",
              "{}",
              "[\"x\",]",
              "\ufeff[\"no\"]",
              " ",
              "[\n[\"x\",[tru]]]",
              "[\"\\ud800\"]")) {
        try (var client = new RawClient(node.address())) {
          client.send(RawClient.post(TransactionHandler.PATH, body).repeat(2));

          assertThat(client.response().replaceFirst("date: .*", ""))
              .as(body)
              .doesNotStartWith("HTTP/1.1 200")
              .isEqualTo(client.response().replaceFirst("date: .*", ""));
        }
      }
    }
  }

  @Test
  void authenticatesEachRequestOnConnection() throws IOException {
    try (var node = HttpNode.withToken("right");
        var client = new RawClient(node.address())) {
      for (String token : List.of("right", "right", "wrong", "wrong", "right")) {
        client.send(
            RawClient.post(
                TransactionHandler.PATH,
                "[\"DELETE FROM tests\"]",
                "authorization: Bearer " + token));

        assertThat(client.response())
            .startsWith(token.equals("right") ? "HTTP/1.1 200" : "HTTP/1.1 401");
      }
    }
  }

  @Test
  void headRequestForStreamSendsNoContent() throws IOException {
    try (var node = HttpNode.start();
        var subscriber = new RawClient(node.address());
        var client = new RawClient(node.address())) {
      subscriber.send(RawClient.post(SubscriptionHandler.PATH, "\"SELECT id FROM tests\""));
      subscriber.readUntil(SubscriptionHandler.ID_HEADER + ": ");
      String id = subscriber.readUntil("\r").strip();

      client.send("HEAD /v1/subscriptions/" + id + " HTTP/1.1\r\n\r\n" + REQUEST);

      assertThat(client.response()).startsWith("HTTP/1.1 200").contains("chunked");
      assertThat(client.response()).startsWith("HTTP/1.1 200");
    }
  }
}
