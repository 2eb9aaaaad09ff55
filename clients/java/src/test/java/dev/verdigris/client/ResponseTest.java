package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the parsing of valid and invalid responses from servers and proxies.
@Timeout(120)
class ResponseTest {
  private static final String HEAD = "HTTP/1.1 200 OK\r\n";
  private static final String CHUNKS =
      "7\r\n"
          + RawHttpServer.BODY.substring(0, 7)
          + "\r\n"
          + Integer.toHexString(RawHttpServer.BODY.length() - 7).toUpperCase()
          + ";x=y\r\n"
          + RawHttpServer.BODY.substring(7)
          + "\r\n0\r\n";

  /// Sends two requests on one connection, which works only if the client finds the end of the
  /// first response.
  private static void assertParsed(String response) throws IOException {
    try (var node =
        new RawHttpServer(client -> {
          while (client.readRequest()) {
            client.send(response);
          }
        })) {
      var client = new VerdigrisClient(node.uri(), null);
      for (int i = 0; i < 2; i++) {
        assertThat(client.transact(List.of(), null).rowsAffected()).containsExactly(1L);
      }
      assertThat(node.connections()).isEqualTo(1);
    }
  }

  private static void assertFails(String response, String message) throws IOException {
    try (var node =
        new RawHttpServer(client -> {
          client.readRequest();
          client.send(response);
        })) {
      assertThatThrownBy(() -> new VerdigrisClient(node.uri(), null).transact(List.of(), null))
          .isInstanceOf(ClientException.class)
          .hasMessageContaining(message);
    }
  }

  @Test
  void parsesResponseSentByteByByte() throws IOException {
    try (var node =
        new RawHttpServer(client -> {
          client.readRequest();
          client.socket.setTcpNoDelay(true);
          for (byte one : RawHttpServer.RESPONSE.getBytes(StandardCharsets.ISO_8859_1)) {
            client.socket.getOutputStream().write(one);
          }
        })) {
      assertThat(new VerdigrisClient(node.uri(), null).transact(List.of(), null).version())
          .isEqualTo(1);
    }
  }

  @Test
  void parsesChunkedResponse() throws IOException {
    assertParsed(HEAD + "Transfer-Encoding: chunked\r\n\r\n" + CHUNKS + "\r\n");
  }

  @Test
  void ignoresTrailersAfterLastChunk() throws IOException {
    assertParsed(HEAD + "transfer-encoding: chunked\r\n\r\n" + CHUNKS + "a: b\r\n\r\n");
  }

  @Test
  void readsBodyUntilConnectionCloses() throws IOException {
    try (var node =
        new RawHttpServer(client -> {
          client.readRequest();
          client.send(HEAD + "\r\n" + RawHttpServer.BODY);
        })) {
      var client = new VerdigrisClient(node.uri(), null);
      assertThat(client.transact(List.of(), null).version()).isEqualTo(1);
    }
  }

  @Test
  void skipsInterimResponses() throws IOException {
    assertParsed(
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\na: b\r\n\r\n"
            + RawHttpServer.RESPONSE);
  }

  @Test
  void parsesHeadersLargerThanBuffer() throws IOException {
    assertParsed(
        HEAD
            + ("x-cookie: " + "x".repeat(9_000) + "\r\n").repeat(3)
            + RawHttpServer.RESPONSE.substring(RawHttpServer.RESPONSE.indexOf("content-length")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-ERR unknown command\r\n",
        "SSH-2.0-OpenSSH_9.2\r\n",
        "HTTP/1.1\r\n",
        "HTTP/1.1 OK\r\n\r\n",
        "HTTP/2 200\r\n\r\n",
        "\r\n"
      })
  void rejectsNonHttpResponse(String garbage) throws IOException {
    assertFails(garbage, "did not send a valid HTTP response");
  }

  @Test
  void rejectsOversizedHeaders() throws IOException {
    assertFails(HEAD + "a: b\r\n".repeat(100_000), "did not send a valid HTTP response");
    assertFails(HEAD + "a".repeat(1_000_000), "did not send a valid HTTP response");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "content-length: -1",
        "content-length: many",
        "transfer-encoding: chunked\r\n\r\n-1",
        "transfer-encoding: chunked\r\n\r\nx"
      })
  void rejectsInvalidLength(String length) throws IOException {
    assertFails(HEAD + length + "\r\n\r\n", "invalid length in the HTTP response: \"");
  }

  @Test
  void rejectsTruncatedResponse() throws IOException {
    assertFails(
        RawHttpServer.RESPONSE.substring(0, RawHttpServer.RESPONSE.length() - 1),
        "closed the connection");
  }

  @Test
  void reportsErrorSentBeforeRequestWasComplete() throws IOException {
    try (var node =
        new RawHttpServer(
            client -> client.send("HTTP/1.1 413 Too Large\r\ncontent-length: 8\r\n\r\ntoo much"))) {
      var large = Statement.of("?", "x".repeat(50_000_000));
      assertThatThrownBy(() -> new VerdigrisClient(node.uri(), null).transact(List.of(large), null))
          .hasMessage("HTTP status 413: too much");
    }
  }

  @Test
  void timesOutWhenServerStalls() throws IOException {
    try (var node =
        new RawHttpServer(client -> {
          client.readRequest();
          client.send(RawHttpServer.RESPONSE.substring(0, 20));
          client.readRequest();
        })) {
      var client = new VerdigrisClient(List.of(node.uri()), null, Duration.ofMillis(99));
      assertThatThrownBy(() -> client.transact(List.of(), Duration.ofMillis(1)))
          .hasMessageContaining("timed out");
    }
  }
}
