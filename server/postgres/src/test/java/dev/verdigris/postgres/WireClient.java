package dev.verdigris.postgres;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A low-level protocol client that sends individual messages, including sequences that no driver
/// would send. Responses are returned in a compact notation: `T(id int8)`, `D(1, NULL)`, `C INSERT
/// 0 1`, `E 42601`, `Z I`.
final class WireClient implements AutoCloseable {
  private static final int READ_TIMEOUT_MILLIS = 60_000;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final ByteArrayOutputStream queued = new ByteArrayOutputStream();
  private final Map<String, String> settings = new HashMap<>();
  private String lastError = "";
  private int processId;
  private int secret;

  private WireClient(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(socket.getOutputStream());
  }

  /// Connects without sending anything.
  static WireClient connect(int port) {
    try {
      return new WireClient(port);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Logs in at a listener that requires no password.
  static WireClient logIn(int port, String user) {
    WireClient client = connect(port);
    client.start("user", user, "database", PostgresNode.DATABASE);
    client.untilReady();
    return client;
  }

  /// Sends the StartupMessage.
  void start(String... parameters) {
    var body = new Body().int32(3 << 16);
    for (String parameter : parameters) {
      body.text(parameter);
    }
    byte[] bytes = body.text("").bytes();
    raw(new Body().int32(bytes.length + 4).bytes(), bytes);
  }

  /// Builds the body of a message.
  static final class Body {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    Body int16(int value) {
      bytes.write(value >> 8);
      bytes.write(value);
      return this;
    }

    Body int32(int value) {
      return int16(value >> 16).int16(value);
    }

    Body text(String value) {
      bytes.writeBytes(value.getBytes(StandardCharsets.UTF_8));
      bytes.write(0);
      return this;
    }

    /// Appends text without a terminating zero byte.
    Body plain(String value) {
      bytes.writeBytes(value.getBytes(StandardCharsets.UTF_8));
      return this;
    }

    Body plain(byte[] value) {
      bytes.writeBytes(value);
      return this;
    }

    Body kind(char value) {
      bytes.write(value);
      return this;
    }

    /// Appends a length-prefixed value. Null is written as the length -1.
    Body value(@Nullable String value) {
      if (value == null) {
        return int32(-1);
      }
      byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
      int32(utf8.length);
      bytes.writeBytes(utf8);
      return this;
    }

    byte[] bytes() {
      return bytes.toByteArray();
    }
  }

  /// Queues a message for [#send].
  WireClient add(char kind, Body body) {
    byte[] bytes = body.bytes();
    queued.write(kind);
    queued.writeBytes(new Body().int32(bytes.length + 4).bytes());
    queued.writeBytes(bytes);
    return this;
  }

  WireClient parse(String name, String sql) {
    return add('P', new Body().text(name).text(sql).int16(0));
  }

  /// Binds text values to the named statement's parameters, in the unnamed portal.
  WireClient bind(String statement, @Nullable String... values) {
    var body = new Body().text("").text(statement).int16(0).int16(values.length);
    for (String value : values) {
      body.value(value);
    }
    return add('B', body.int16(0));
  }

  WireClient describe(char target, String name) {
    return add('D', new Body().kind(target).text(name));
  }

  WireClient execute(int rowsMax) {
    return add('E', new Body().text("").int32(rowsMax));
  }

  WireClient sync() {
    return add('S', new Body());
  }

  void send() {
    byte[] all = queued.toByteArray();
    queued.reset();
    raw(all);
  }

  void raw(byte[]... parts) {
    try {
      for (byte[] part : parts) {
        out.write(part);
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Sends the queued messages and a Sync, and returns the responses up to ReadyForQuery.
  List<String> syncAndRead() {
    sync().send();
    return untilReady();
  }

  /// Sends a simple query.
  List<String> query(String sql) {
    add('Q', new Body().text(sql)).send();
    return untilReady();
  }

  /// Returns the responses up to ReadyForQuery, or up to the end of the connection, which appears
  /// as `closed`.
  List<String> untilReady() {
    var messages = new ArrayList<String>();
    while (messages.isEmpty()
        || !messages.getLast().startsWith("Z") && !messages.getLast().equals("closed")) {
      messages.add(next());
    }
    return messages;
  }

  /// Returns the next message other than ParameterStatus.
  String next() {
    try {
      char kind = (char) in.readByte();
      byte[] body = in.readNBytes(in.readInt() - 4);
      return switch (kind) {
        case 'S' -> {
          String[] setting = new String(body, StandardCharsets.UTF_8).split("\0", -1);
          settings.put(setting[0], setting[1]);
          yield next();
        }
        case 'K' -> {
          var numbers = java.nio.ByteBuffer.wrap(body);
          processId = numbers.getInt();
          secret = numbers.getInt();
          yield "K";
        }
        case 'E' -> {
          lastError = new String(body, StandardCharsets.UTF_8);
          yield MessageSummary.of(kind, body);
        }
        default -> MessageSummary.of(kind, body);
      };
    } catch (EOFException | java.net.SocketException _) {
      return "closed";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns all fields of the last ErrorResponse.
  String lastError() {
    return lastError;
  }

  /// Returns the value that the server last reported for a parameter.
  @Nullable String setting(String name) {
    return settings.get(name);
  }

  /// Sends a cancel request for this session over a separate connection.
  void cancel(int port) {
    try (WireClient other = connect(port)) {
      other.raw(
          new Body().int32(16).int32(1234 << 16 | 5678).int32(processId).int32(secret).bytes());
      other.next();
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
