package dev.verdigris.bench.postgres;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// A minimal PostgreSQL client that runs statements on a server with trust authentication.
///
/// Source: postgresql.org/docs/current/protocol-message-formats.html.
final class WireSession implements AutoCloseable {
  private static final int PROTOCOL = 3 << 16;
  private static final int LENGTH_BYTES = 4;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;

  WireSession(Server server) throws IOException {
    socket = new Socket(InetAddress.ofLiteral(Server.HOST), server.port());
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(socket.getOutputStream());
    var start = new ByteArrayOutputStream();
    var parameters = new DataOutputStream(start);
    parameters.writeInt(PROTOCOL);
    parameters.writeBytes("user\0bench\0database\0" + server.database() + "\0\0");
    out.writeInt(start.size() + LENGTH_BYTES);
    start.writeTo(out);
    awaitReady();
  }

  /// Runs SQL with the simple query protocol.
  ///
  /// @throws IllegalStateException if the server returns an error
  void run(String sql) throws IOException {
    byte[] text = (sql + '\0').getBytes(StandardCharsets.UTF_8);
    out.writeByte('Q');
    out.writeInt(text.length + LENGTH_BYTES);
    out.write(text);
    awaitReady();
  }

  private void awaitReady() throws IOException {
    String failure = "";
    char kind;
    do {
      kind = (char) in.readByte();
      byte[] body = in.readNBytes(in.readInt() - LENGTH_BYTES);
      if (kind == 'E') {
        failure = new String(body, StandardCharsets.UTF_8).replace('\0', ' ');
      }
    } while (kind != 'Z');
    if (!failure.isEmpty()) {
      throw new IllegalStateException("a statement failed: " + failure);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
