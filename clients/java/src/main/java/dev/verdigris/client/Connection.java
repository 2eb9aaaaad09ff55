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
  private static final int SINGLE_WRITE_BYTES_MAX = 64 * 1024;

  /// How long to wait for the end of the stream from a server that closes the connection
  /// immediately after its response.
  private static final int CLOSE_WAIT_MILLIS = 1;

  private static final int HEADERS_MAX = 1_000;
  private static final int STATUS_OFFSET = "HTTP/1.1 ".length();

  private final Endpoint endpoint;
  private final Socket tcpSocket;
  private volatile Socket socket;
  private @Nullable ConnectionInput incoming;
  private int requests;
  private boolean mustClose;

  /// Creates a connection that is not yet open.
  Connection(Endpoint endpoint) throws IOException {
    this.endpoint = endpoint;
    tcpSocket =
        endpoint.isUninterruptible() ? new UninterruptibleSocket() : SocketChannel.open().socket();
    socket = tcpSocket;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /// Connects and, for HTTPS, performs the TLS handshake.
  ///
  /// @param readTimeoutMillis the read timeout during the handshake; 0 for no limit
  void open(int readTimeoutMillis) throws IOException {
    try {
      tcpSocket.connect(endpoint.resolve(), CONNECT_MILLIS_MAX);
      tcpSocket.setTcpNoDelay(true);
      tcpSocket.setKeepAlive(true);
      tcpSocket.setSoTimeout(readTimeoutMillis);
      if (endpoint.tls() != null) {
        socket = endpoint.startTls(tcpSocket, endpoint.tls());
      }
      incoming = new ConnectionInput(socket.getInputStream());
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
        return staysOpen();
      }
      SocketChannel channel = tcpSocket.getChannel();
      boolean wasBlocking = channel.isBlocking();
      if (wasBlocking) {
        channel.configureBlocking(false);
      }
      int bytesRead = channel.read(ByteBuffer.allocate(1));
      if (wasBlocking) {
        channel.configureBlocking(true);
      }
      return bytesRead == 0;
    } catch (IOException closed) {
      return false;
    }
  }

  /// Some servers close the connection after each response without sending `Connection: close`.
  /// They do so immediately, so the client waits briefly for that after the first response only.
  private boolean staysOpen() throws IOException {
    tcpSocket.setSoTimeout(CLOSE_WAIT_MILLIS);
    try {
      tcpSocket.getInputStream().read();
      return false;
    } catch (SocketTimeoutException timeout) {
      return true;
    }
  }

  /// Sends a request and waits for the response headers. Closing the response body releases the
  /// connection.
  Response post(Request request) throws IOException {
    requests++;
    socket.setSoTimeout(request.readTimeoutMillis());
    try {
      send(request.head(endpoint), Objects.requireNonNullElse(request.body(), new byte[0]));
    } catch (IOException failure) {
      mustClose = true;
      try {
        return readResponse(); // the server may have rejected the request early and sent the reason
      } catch (IOException noResponse) {
        throw failure;
      }
    }
    return readResponse();
  }

  private void send(byte[] head, byte[] body) throws IOException {
    OutputStream out = socket.getOutputStream();
    if (head.length + body.length > SINGLE_WRITE_BYTES_MAX) {
      out.write(head);
      out.write(body);
      return;
    }
    byte[] message = Arrays.copyOf(head, head.length + body.length);
    System.arraycopy(body, 0, message, head.length, body.length);
    out.write(message);
  }

  private Response readResponse() throws IOException {
    ConnectionInput in = Objects.requireNonNull(incoming);
    while (true) {
      String statusLine = in.readLine();
      int status = parseStatus(statusLine);
      List<String> headers = readHeaders(in);
      // otherwise this is an interim response, such as 100
      if (status >= HttpURLConnection.HTTP_OK) {
        mustClose |=
            statusLine.startsWith("HTTP/1.0")
                || "close".equalsIgnoreCase(Response.header(headers, "connection"));
        return new Response(status, headers, body(in, status, headers));
      }
    }
  }

  private static int parseStatus(String line) throws IOException {
    int status = 0;
    for (int i = STATUS_OFFSET; i < STATUS_OFFSET + 3; i++) {
      int digit = i < line.length() ? Character.digit(line.charAt(i), 10) : -1;
      if (digit < 0 || !line.startsWith("HTTP/1.")) {
        throw new IOException(ConnectionInput.INVALID_HTTP);
      }
      status = 10 * status + digit;
    }
    return status;
  }

  private static List<String> readHeaders(ConnectionInput in) throws IOException {
    var headers = new ArrayList<String>();
    for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
      headers.add(line);
      if (headers.size() > HEADERS_MAX) {
        throw new IOException(ConnectionInput.INVALID_HTTP);
      }
    }
    return headers;
  }

  /// Determines the framing of the body as specified in RFC 9112, section 6.3.
  private Body body(ConnectionInput in, int status, List<String> headers) throws IOException {
    String length = Response.header(headers, "content-length");
    if (status == HttpURLConnection.HTTP_NO_CONTENT
        || status == HttpURLConnection.HTTP_NOT_MODIFIED) {
      return new Body(in, Body.Framing.CONTENT_LENGTH, 0, this::release);
    } else if (Response.header(headers, "transfer-encoding") != null) {
      return new Body(in, Body.Framing.CHUNKED, 0, this::release);
    } else if (length != null) {
      return new Body(in, Body.Framing.CONTENT_LENGTH, Body.parseLength(length, 10), this::release);
    }
    mustClose = true;
    return new Body(in, Body.Framing.UNTIL_CLOSE, 0, this::release);
  }

  /// @param wasRead whether the response was read to its end, which is required to reuse the
  ///     connection
  private void release(boolean wasRead) {
    if (wasRead && !mustClose) {
      IdleConnections.GLOBAL.release(this, System.nanoTime());
    } else {
      close();
    }
  }

  /// Marks the response as an unbounded stream, after which the connection is never reused.
  ///
  /// @param readTimeoutMillis the read timeout from now on; 0 for no limit
  void startStreaming(int readTimeoutMillis) throws IOException {
    mustClose = true;
    socket.setSoTimeout(0);
    if (readTimeoutMillis > 0) {
      ReadTimeoutWatchdog.start(Objects.requireNonNull(incoming), this, readTimeoutMillis);
    }
  }

  /// Any thread may call this method.
  boolean isClosed() {
    return tcpSocket.isClosed();
  }

  /// Fails a request in progress. Unlike [#close], it does not wait for a blocked TLS write.
  void abort() {
    try {
      tcpSocket.close();
    } catch (IOException failure) {
      // The request then fails at its read timeout.
    }
  }

  @Override
  public void close() {
    try {
      tcpSocket.setSoTimeout(0); // otherwise TLS waits this long for remaining input
      socket.close();
    } catch (IOException failure) {
      // The socket is no longer needed, so a failure to close it does not matter.
    }
  }
}
