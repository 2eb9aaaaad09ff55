package dev.verdigris.postgres;

import dev.verdigris.postgres.wire.Incoming;
import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.postgres.wire.ProtocolViolation;
import java.io.ByteArrayInputStream;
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

/// What is said on a new connection before anybody logs in: whether it is encrypted, and what the
/// client wants.
final class StartupHandshake {
  private static final int FIRST_BYTES_MAX = 10_000;

  private static final int CANCEL = 1234 << 16 | 5678;
  private static final int ENCRYPT = 1234 << 16 | 5679;
  private static final int ENCRYPT_FOR_KERBEROS = 1234 << 16 | 5680;
  private static final int MAJOR_VERSION = 3;

  /// The first byte of every connection that begins with TLS.
  private static final int TLS_HANDSHAKE = 0x16;

  /// What a connection is for.
  sealed interface Wish {}

  /// Somebody wants to log in.
  ///
  /// @param parameters of the first message, `user` among them
  /// @param unknown options of later protocols, which we do not know
  /// @param certificate of the client; null if it has shown none
  record LogIn(
      Wire wire,
      Map<String, String> parameters,
      int minorVersion,
      List<String> unknown,
      boolean isEncrypted,
      @Nullable X509Certificate certificate)
      implements Wish {
    /// Empty if the client has named none, which is not allowed.
    String user() {
      return parameters.getOrDefault("user", "");
    }

    /// As PostgreSQL has it, the user's own if the client names none.
    String database() {
      return parameters.getOrDefault("database", user());
    }
  }

  /// Somebody wants another session's statement to end.
  record Cancel(Wire wire, int session, int secret) implements Wish {}

  /// The client has gone.
  record Nothing() implements Wish {}

  /// Both directions of a connection.
  record Wire(Socket socket, Incoming in, Outgoing out) {
    static Wire of(Socket socket) throws IOException {
      return new Wire(
          socket, new Incoming(socket.getInputStream()), new Outgoing(socket.getOutputStream()));
    }
  }

  private final @Nullable ServerTls tls;
  private Wire wire;
  private @Nullable SSLSocket encrypted;

  private StartupHandshake(Wire wire, @Nullable ServerTls tls) {
    this.wire = wire;
    this.tls = tls;
  }

  static Wish hear(Socket socket, @Nullable ServerTls tls) throws IOException {
    InputStream raw = socket.getInputStream();
    int first = raw.read();
    if (first < 0) {
      return new Nothing();
    }
    byte[] begun = {(byte) first};
    if (first != TLS_HANDSHAKE) {
      var in = new Incoming(new SequenceInputStream(new ByteArrayInputStream(begun), raw));
      return new StartupHandshake(new Wire(socket, in, new Outgoing(socket.getOutputStream())), tls)
          .hear();
    }
    if (tls == null) {
      throw new IOException("a client began with TLS, which this listener does not have");
    }
    SSLSocket encrypted = tls.encrypt(socket, begun);
    var greeting = new StartupHandshake(Wire.of(encrypted), tls);
    greeting.encrypted = encrypted;
    return greeting.hear();
  }

  private Wish hear() throws IOException {
    while (wire.in().nextOfStart(FIRST_BYTES_MAX)) {
      int code = wire.in().int32();
      switch (code) {
        case ENCRYPT -> encrypt();
        case ENCRYPT_FOR_KERBEROS -> refuseEncryption();
        case CANCEL -> {
          return new Cancel(wire, wire.in().int32(), wire.in().int32());
        }
        default -> {
          return logIn(code >>> 16, code & 0xffff);
        }
      }
    }
    return new Nothing();
  }

  private void encrypt() throws IOException {
    if (tls == null || encrypted != null) {
      refuseEncryption();
      return;
    }
    if (wire.in().hasMore()) { // it would be taken for encrypted
      throw new ProtocolViolation("received unencrypted data after an SSL request");
    }
    wire.out().int8('S').flush();
    encrypted = tls.encrypt(wire.socket(), new byte[0]);
    wire = Wire.of(encrypted);
  }

  private void refuseEncryption() throws IOException {
    wire.out().int8('N').flush();
  }

  private LogIn logIn(int major, int minor) throws IOException {
    if (major != MAJOR_VERSION) {
      throw new ProtocolViolation(
          "unsupported frontend protocol " + major + "." + minor + ": the server supports 3.0");
    }
    var parameters = new LinkedHashMap<String, String>();
    var unknown = new ArrayList<String>();
    for (String name = wire.in().string(); !name.isEmpty(); name = wire.in().string()) {
      String value = wire.in().string();
      if (name.startsWith("_pq_.")) {
        unknown.add(name);
      } else {
        parameters.put(name, value);
      }
    }
    return new LogIn(
        wire,
        parameters,
        minor,
        unknown,
        encrypted != null,
        encrypted == null ? null : ServerTls.ofClient(encrypted));
  }
}
