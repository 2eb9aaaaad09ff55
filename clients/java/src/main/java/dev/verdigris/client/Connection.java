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

/// A connection to a node, over HTTP/1.1 and for what this client asks: requests whose bodies are
/// there when they begin, one after the other, and answers of any kind.
///
/// For one thread at a time; [#close] for any.
final class Connection implements AutoCloseable {
  static final int CONNECT_MILLIS_MAX = 3_000;

  /// Up to here head and body are worth a copy, since one packet holds them.
  private static final int ONE_PIECE_BYTES_MAX = 64 * 1024;

  /// After which the end of a connection that was closed right behind an answer is here.
  private static final int FAREWELL_MILLIS = 1;

  private static final int HEADERS_MAX = 1_000;
  private static final int STATUS_AT = "HTTP/1.1 ".length();

  private final Endpoint peer;
  private final Socket plain;
  private volatile Socket socket;
  private @Nullable Incoming incoming;
  private int requests;
  private boolean isSpoiled;

  /// Leads nowhere yet.
  Connection(Endpoint peer) throws IOException {
    this.peer = peer;
    plain = peer.isSteady() ? new UninterruptibleSocket() : SocketChannel.open().socket();
    socket = plain;
  }

  Endpoint peer() {
    return peer;
  }

  /// @param silenceMillisMax while the peer says who it is; 0 for no limit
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

  /// Whether the next request can go this way, as far as one can tell without waiting.
  ///
  /// Whatever is there before the request is not the answer: mostly it is the end of the
  /// connection, which was closed while idle. The look is at the bare socket, where TLS as well
  /// says its farewell; nothing goes on there after it found something.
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

  /// Some servers keep no connection and do not say so. Their farewell comes right behind the
  /// first answer, so it is waited for, once.
  private boolean isKept() throws IOException {
    plain.setSoTimeout(FAREWELL_MILLIS);
    try {
      plain.getInputStream().read();
      return false;
    } catch (SocketTimeoutException silence) {
      return true;
    }
  }

  /// Sends a request and waits for the head of its answer. The connection is free again when the
  /// body is closed.
  Response post(Request request) throws IOException {
    requests++;
    socket.setSoTimeout(request.silenceMillisMax());
    try {
      send(request.head(peer), request.body());
    } catch (IOException failure) {
      isSpoiled = true;
      try {
        return answer(); // it has heard enough, and may have said why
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
      if (status >= HttpURLConnection.HTTP_OK) { // else another follows, as after 100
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

  /// RFC 9112, section 6.3.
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

  /// @param wasRead whether the answer was read to its end, so that the next one can follow
  private void release(boolean wasRead) {
    if (wasRead && !isSpoiled) {
      IdleConnections.OF_PROCESS.keep(this, System.nanoTime());
    } else {
      close();
    }
  }

  /// The answer goes on for as long as somebody reads, and nothing comes after it.
  ///
  /// @param silenceMillisMax how long the node may say nothing from now on; 0 for no limit
  void follow(int silenceMillisMax) throws IOException {
    isSpoiled = true;
    socket.setSoTimeout(0);
    if (silenceMillisMax > 0) {
      ReadTimeoutWatchdog.begin(Objects.requireNonNull(incoming), this, silenceMillisMax);
    }
  }

  /// From any thread.
  boolean isClosed() {
    return plain.isClosed();
  }

  @Override
  public void close() {
    try {
      plain.setSoTimeout(0); // else TLS waits for so long for what may still come
      socket.close();
    } catch (IOException failure) {
      // It is of no more use either way.
    }
  }
}
