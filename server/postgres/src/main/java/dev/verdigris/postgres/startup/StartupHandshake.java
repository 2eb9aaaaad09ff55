package dev.verdigris.postgres.startup;

import dev.verdigris.postgres.wire.MessageReader;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.postgres.wire.ProtocolViolationException;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Handles the start of a connection, before authentication: negotiates TLS and reads the startup
/// or cancel request.
public final class StartupHandshake {
  private static final int STARTUP_BYTES_MAX = 10_000;

  private static final int CANCEL_REQUEST = 1234 << 16 | 5678;
  private static final int SSL_REQUEST = 1234 << 16 | 5679;
  private static final int GSSENC_REQUEST = 1234 << 16 | 5680;
  private static final int MAJOR_VERSION = 3;

  /// The first byte of a connection that starts TLS directly.
  private static final int TLS_HANDSHAKE = 0x16;

  /// The outcome of the handshake.
  public sealed interface Outcome {}

  /// A request to start a session.
  ///
  /// @param parameters the parameters of the StartupMessage, including `user`
  /// @param unknownOptions the protocol extension options, which this server does not support
  /// @param certificate the client's certificate; null if it presented none
  public record StartupRequest(
      Wire wire,
      Map<String, String> parameters,
      int minorVersion,
      List<String> unknownOptions,
      boolean isEncrypted,
      @Nullable X509Certificate certificate)
      implements Outcome {
    /// Returns the user name, or an empty string if the client omitted it, which is an error.
    public String user() {
      return parameters.getOrDefault("user", "");
    }

    /// Returns the database name, which defaults to the user name as in PostgreSQL.
    public String database() {
      return parameters.getOrDefault("database", user());
    }
  }

  /// A request to cancel another session's statement.
  public record Cancel(Wire wire, int processId, int secret) implements Outcome {}

  /// The client disconnected during the handshake.
  public record Disconnected() implements Outcome {}

  /// A socket with its message reader and writer.
  public record Wire(Socket socket, MessageReader in, MessageWriter out) implements Closeable {
    static Wire of(Socket socket) throws IOException {
      return new Wire(
          socket,
          new MessageReader(socket.getInputStream()),
          new MessageWriter(socket.getOutputStream()));
    }

    /// Closes the socket. With TLS 1.3, [SSLSocket#close] alone sends the alert `user_canceled` before
    /// `close_notify`, and some clients, such as asyncpg, then report a truncated connection.
    @Override
    public void close() throws IOException {
      try (socket) {
        if (socket instanceof SSLSocket && !socket.isClosed()) {
          socket.shutdownOutput();
        }
      }
    }
  }

  private final @Nullable ServerTls tls;
  private Wire wire;
  private @Nullable SSLSocket encrypted;

  private StartupHandshake(Wire wire, @Nullable ServerTls tls) {
    this.wire = wire;
    this.tls = tls;
  }

  public static Outcome perform(Socket socket, @Nullable ServerTls tls) throws IOException {
    InputStream raw = socket.getInputStream();
    int first = raw.read();
    if (first < 0) {
      return new Disconnected();
    }
    byte[] consumed = {(byte) first};
    if (first != TLS_HANDSHAKE) {
      var in = new MessageReader(new SequenceInputStream(new ByteArrayInputStream(consumed), raw));
      return new StartupHandshake(
              new Wire(socket, in, new MessageWriter(socket.getOutputStream())), tls)
          .perform();
    }
    if (tls == null) {
      throw new IOException(
          "the client started direct TLS, but TLS is not configured for this listener");
    }
    SSLSocket encrypted = tls.encrypt(socket, consumed);
    var handshake = new StartupHandshake(Wire.of(encrypted), tls);
    handshake.encrypted = encrypted;
    return handshake.perform();
  }

  private Outcome perform() throws IOException {
    while (wire.in().nextStartupMessage(STARTUP_BYTES_MAX)) {
      int code = wire.in().int32();
      switch (code) {
        case SSL_REQUEST -> encrypt();
        case GSSENC_REQUEST -> declineEncryption();
        case CANCEL_REQUEST -> {
          return new Cancel(wire, wire.in().int32(), wire.in().int32());
        }
        default -> {
          return readStartupMessage(code >>> 16, code & 0xffff);
        }
      }
    }
    return new Disconnected();
  }

  private void encrypt() throws IOException {
    if (tls == null || encrypted != null) {
      declineEncryption();
      return;
    }
    if (wire.in().hasMore()) { // the data could be mistaken for encrypted input
      throw new ProtocolViolationException("received unencrypted data after an SSL request");
    }
    wire.out().int8('S').flush();
    encrypted = tls.encrypt(wire.socket(), new byte[0]);
    wire = Wire.of(encrypted);
  }

  private void declineEncryption() throws IOException {
    wire.out().int8('N').flush();
  }

  private StartupRequest readStartupMessage(int major, int minor) throws IOException {
    if (major != MAJOR_VERSION) {
      throw new ProtocolViolationException(
          "unsupported frontend protocol " + major + "." + minor + ": the server supports 3.0");
    }
    var parameters = new LinkedHashMap<String, String>();
    var unknownOptions = new ArrayList<String>();
    for (String name = wire.in().string(); !name.isEmpty(); name = wire.in().string()) {
      String value = wire.in().string();
      if (name.startsWith("_pq_.")) {
        unknownOptions.add(name);
      } else {
        parameters.put(name, value);
      }
    }
    return new StartupRequest(
        wire,
        parameters,
        minor,
        unknownOptions,
        encrypted != null,
        encrypted == null ? null : ServerTls.clientCertificate(encrypted));
  }
}
