package dev.verdigris.client;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An HTTP/1.1 connection to a node. It supports only what this client needs: sequential requests
/// with in-memory bodies, and responses with any framing.
///
/// Only one thread may use it at a time, but any thread may call [#close].
final class Connection implements AutoCloseable {
  static final int CONNECT_MILLIS_MAX = 3_000;

  /// Up to this size, the request head and body are copied into one buffer so that a single packet
  /// can carry them.
  private static final int ONE_PIECE_BYTES_MAX = 64 * 1024;

  /// How long to wait for the end of the stream from a server that closes the connection immediately
  /// after its response.
  private static final int FAREWELL_MILLIS = 1;

  private static final int HEADERS_MAX = 1_000;
  private static final int STATUS_AT = "HTTP/1.1 ".length();

  private final Endpoint peer;
  private final Socket plain;
  private volatile Socket socket;
  private @Nullable Incoming incoming;
  private int requests;
  private boolean isSpoiled;

  /// Creates a connection that is not yet open.
  Connection(Endpoint peer) throws IOException {
    this.peer = peer;
    plain = peer.isSteady() ? new UninterruptibleSocket() : SocketChannel.open().socket();
    socket = plain;
  }

  Endpoint peer() {
    return peer;
  }

  /// Connects and, for HTTPS, performs the TLS handshake.
  ///
  /// @param readTimeoutMillis the read timeout during the handshake; 0 for no limit
  void open(int silenceMillisMax) throws IOException {
    try {
      plain.connect(peer.resolve(), CONNECT_MILLIS_MAX);
      plain.setTcpNoDelay(true);
      plain.setKeepAlive(true);
      plain.setSoTimeout(silenceMillisMax);
      if (peer.tls() != null) {
        socket = peer.secured(plain, peer.tls());
      }
      incoming = new Incoming(socket.getInputStream());
    } catch (IOException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  /// Returns whether the connection can carry another request, as far as can be determined without
  /// blocking.
  ///
  /// Any input that arrives before a request is sent makes the connection unusable. Usually it is
  /// the end of the stream, because the server closed the idle connection. The check reads from the
  /// underlying TCP socket, where a TLS close alert also arrives. Consuming a byte there is safe
  /// because the connection is then discarded.
  boolean isUsable() {
    try {
      if (Objects.requireNonNull(incoming).hasMore()) {
        return false;
      }
      if (requests == 1) {
        return isKept();
      }
      SocketChannel channel = plain.getChannel();
      boolean wasBlocking = channel.isBlocking();
      if (wasBlocking) {
        channel.configureBlocking(false);
      }
      int found = channel.read(ByteBuffer.allocate(1));
      if (wasBlocking) {
        channel.configureBlocking(true);
      }
      return found == 0;
    } catch (IOException gone) {
      return false;
    }
  }

  /// Some servers close the connection after each response without sending `Connection: close`. They
  /// do so immediately, so the client waits briefly for that after the first response only.
  private boolean isKept() throws IOException {
    plain.setSoTimeout(FAREWELL_MILLIS);
    try {
      plain.getInputStream().read();
      return false;
    } catch (SocketTimeoutException silence) {
      return true;
    }
  }

  /// Sends a request and waits for the response headers. Closing the response body releases the
  /// connection.
  Response post(Request request) throws IOException {
    requests++;
    socket.setSoTimeout(request.silenceMillisMax());
    try {
      send(request.head(peer), request.body());
    } catch (IOException failure) {
      isSpoiled = true;
      try {
        return answer(); // the server may have rejected the request early and sent the reason
      } catch (IOException nothing) {
        throw failure;
      }
    }
    return answer();
  }

  private void send(byte[] head, byte[] body) throws IOException {
    OutputStream out = socket.getOutputStream();
    if (head.length + body.length > ONE_PIECE_BYTES_MAX) {
      out.write(head);
      out.write(body);
      return;
    }
    byte[] whole = Arrays.copyOf(head, head.length + body.length);
    System.arraycopy(body, 0, whole, head.length, body.length);
    out.write(whole);
  }

  private Response answer() throws IOException {
    Incoming in = Objects.requireNonNull(incoming);
    while (true) {
      String first = in.readLine();
      int status = status(first);
      List<String> headers = headers(in);
      // otherwise this is an interim response, such as 100
      if (status >= HttpURLConnection.HTTP_OK) {
        isSpoiled |=
            first.startsWith("HTTP/1.0")
                || "close".equalsIgnoreCase(Response.header(headers, "connection"));
        return new Response(status, headers, body(in, status, headers));
      }
    }
  }

  private static int status(String line) throws IOException {
    int status = 0;
    for (int i = STATUS_AT; i < STATUS_AT + 3; i++) {
      int digit = i < line.length() ? Character.digit(line.charAt(i), 10) : -1;
      if (digit < 0 || !line.startsWith("HTTP/1.")) {
        throw new IOException(Incoming.NO_HTTP);
      }
      status = 10 * status + digit;
    }
    return status;
  }

  private static List<String> headers(Incoming in) throws IOException {
    var headers = new ArrayList<String>();
    for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
      headers.add(line);
      if (headers.size() > HEADERS_MAX) {
        throw new IOException(Incoming.NO_HTTP);
      }
    }
    return headers;
  }

  /// Determines the framing of the body as specified in RFC 9112, section 6.3.
  private Body body(Incoming in, int status, List<String> headers) throws IOException {
    String length = Response.header(headers, "content-length");
    if (status == HttpURLConnection.HTTP_NO_CONTENT
        || status == HttpURLConnection.HTTP_NOT_MODIFIED) {
      return new Body(in, Body.Form.MEASURED, 0, this::release);
    } else if (Response.header(headers, "transfer-encoding") != null) {
      return new Body(in, Body.Form.CHUNKED, 0, this::release);
    } else if (length != null) {
      return new Body(in, Body.Form.MEASURED, Body.length(length, 10), this::release);
    }
    isSpoiled = true;
    return new Body(in, Body.Form.OPEN, 0, this::release);
  }

  /// @param wasRead whether the response was read to its end, which is required to reuse the
  ///     connection
  private void release(boolean wasRead) {
    if (wasRead && !isSpoiled) {
      IdleConnections.OF_PROCESS.keep(this, System.nanoTime());
    } else {
      close();
    }
  }

  /// Marks the response as an unbounded stream, after which the connection is never reused.
  ///
  /// @param readTimeoutMillis the read timeout from now on; 0 for no limit
  void follow(int silenceMillisMax) throws IOException {
    isSpoiled = true;
    socket.setSoTimeout(0);
    if (silenceMillisMax > 0) {
      ReadTimeoutWatchdog.begin(Objects.requireNonNull(incoming), this, silenceMillisMax);
    }
  }

  /// Any thread may call this method.
  boolean isClosed() {
    return plain.isClosed();
  }

  @Override
  public void close() {
    try {
      plain.setSoTimeout(0); // otherwise TLS waits this long for remaining input
      socket.close();
    } catch (IOException failure) {
      // The socket is no longer needed, so a failure to close it does not matter.
    }
  }
}
