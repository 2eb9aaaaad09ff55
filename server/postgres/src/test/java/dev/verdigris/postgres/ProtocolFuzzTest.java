package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fuzzes the server with protocol streams whose bytes are changed, truncated, duplicated or
/// spliced.
///
/// Run with `-Dverdigris.postgres.streams=1000000` to try more streams.
@Tag("long")
class ProtocolFuzzTest {
  private static final int STREAMS = Integer.getInteger("verdigris.postgres.streams", 300);
  private static final long SEED = Long.getLong("verdigris.postgres.seed", 1);
  private static final int READ_TIMEOUT_MILLIS = 60_000;

  private static final PostgresNode NODE =
      new PostgresNode("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, name TEXT)");

  private static final List<byte[]> VALID_STREAMS =
      List.of(
          newStream().query("SELECT 1; SELECT name, 'x' FROM t").bytes(),
          newStream()
              .query("BEGIN")
              .query("INSERT INTO t VALUES (1, 'a')")
              .query("SAVEPOINT s")
              .query("ROLLBACK TO s")
              .query("COMMIT")
              .bytes(),
          newStream()
              .query("DELETE FROM t")
              .extended("SELECT $1::int + id FROM t", "7")
              .extended("INSERT INTO t(name) VALUES ($1) RETURNING *", "b")
              .bytes(),
          newStream()
              .query("COPY t FROM STDIN")
              .message('d', "5\tfive\n6\t\\N\n")
              .message('c', "")
              .query("COPY t TO STDOUT (FORMAT csv)")
              .bytes(),
          newStream()
              .query("SET search_path = a; SHOW all; DISCARD ALL")
              .query("PREPARE p AS SELECT $1; EXECUTE p(1); DEALLOCATE p")
              .bytes(),
          newStream().query("SELECT relname FROM pg_class WHERE relname ~ '^t$'").bytes());

  private static StreamBuilder newStream() {
    return new StreamBuilder();
  }

  private static final class StreamBuilder {
    private final WireClient.Body body = new WireClient.Body();

    private StreamBuilder() {
      var start =
          new WireClient.Body()
              .int32(3 << 16)
              .text("user")
              .text("write")
              .text("database")
              .text(PostgresNode.DATABASE)
              .text("statement_timeout")
              .text("1s")
              .text("");
      body.int32(start.bytes().length + 4).plain(start.bytes());
    }

    StreamBuilder message(char kind, String text) {
      return message(kind, new WireClient.Body().plain(text));
    }

    private StreamBuilder message(char kind, WireClient.Body content) {
      body.kind(kind).int32(content.bytes().length + 4).plain(content.bytes());
      return this;
    }

    StreamBuilder query(String sql) {
      return message('Q', new WireClient.Body().text(sql));
    }

    StreamBuilder extended(String sql, String parameter) {
      message('P', new WireClient.Body().text("").text(sql).int16(0));
      message(
          'B', new WireClient.Body().text("").text("").int16(0).int16(1).value(parameter).int16(0));
      message('D', new WireClient.Body().kind('P').text(""));
      message('E', new WireClient.Body().text("").int32(0));
      return message('S', new WireClient.Body());
    }

    byte[] bytes() {
      return body.bytes();
    }
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  @Test
  void corruptStreamsNeitherBreakServerNorLeakConnections() throws IOException {
    var random = new Random(SEED);
    for (int i = 0; i < STREAMS; i++) {
      send(corruptedStream(random));
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> NODE.server().connections() == 0);
    try (WireClient client = WireClient.logIn(NODE.port(), "write")) {
      client.query("DELETE FROM t");
      assertThat(client.query("INSERT INTO t VALUES (1, 'a')")).contains("C INSERT 0 1");
    }
  }

  private static byte[] corruptedStream(Random random) {
    byte[] bytes = VALID_STREAMS.get(random.nextInt(VALID_STREAMS.size())).clone();
    for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
      int at = random.nextInt(bytes.length);
      switch (random.nextInt(5)) {
        case 0 -> bytes[at] = (byte) random.nextInt();
        case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
        case 2 -> bytes = Arrays.copyOf(bytes, Math.max(1, at));
        case 3 -> System.arraycopy(bytes, at, bytes, random.nextInt(at + 1), bytes.length - at);
        default -> {
          byte[] other = VALID_STREAMS.get(random.nextInt(VALID_STREAMS.size()));
          int length = Math.min(other.length, bytes.length) - at;
          if (length > 0) {
            System.arraycopy(other, at, bytes, at, length);
          }
        }
      }
    }
    return bytes;
  }

  /// Sends the entire stream and reads until the server closes the connection.
  private static void send(byte[] stream) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), NODE.port())) {
      socket.setSoTimeout(READ_TIMEOUT_MILLIS);
      socket.getOutputStream().write(stream);
      socket.shutdownOutput();
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketException _) {
      // The server closed the connection before everything was sent.
    }
  }
}
