package dev.verdigris.bench.harness;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// A keep-alive HTTP/1.1 connection on loopback that allocates little per response. Sending and
/// receiving are separate calls, so that one thread can keep several connections busy.
public final class HttpConnection implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int OK = 200;

  private final Socket socket;
  private final InputStream in;
  private byte[] input = new byte[0];
  private int position;
  private int limit;
  private byte[] body = new byte[0];
  private int bodyLength;
  private String index = "0";

  public HttpConnection(int port) throws IOException {
    socket = new Socket(Agent.LOOPBACK, port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    // Thousands of closed connections in TIME_WAIT would use up the ephemeral ports.
    socket.setSoLinger(true, 0);
    in = socket.getInputStream();
  }

  /// @param body ASCII text
  public static byte[] request(String method, String path, String body) {
    return "%s %s HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(method, path, body.length(), body)
        .getBytes(StandardCharsets.US_ASCII);
  }

  /// Sends a request and returns the body of its response.
  public String call(String method, String path, String requestBody) throws IOException {
    send(request(method, path, requestBody));
    receive();
    return text();
  }

  public void send(byte[] request) throws IOException {
    socket.getOutputStream().write(request);
  }

  /// Reads the next response.
  ///
  /// @throws IOException if its status is not 200
  public void receive() throws IOException {
    int status = Integer.parseInt(readLine(), 9, 12, 10);
    int length = -1;
    for (String header = readLine(); !header.isEmpty(); header = readLine()) {
      if (hasName(header, "content-length:")) {
        length = Integer.parseInt(value(header));
      } else if (hasName(header, "x-consul-index:")) {
        index = value(header);
      }
    }
    bodyLength = 0;
    if (length >= 0) {
      readBody(length);
    } else {
      int chunk;
      do {
        chunk = Integer.parseInt(readLine(), 16);
        readBody(chunk);
        readLine();
      } while (chunk > 0);
    }
    if (status != OK) {
      throw new IOException("HTTP status " + status + ": " + text());
    }
  }

  public boolean hasResponse() throws IOException {
    return position < limit || in.available() > 0;
  }

  /// Returns the body of the last response.
  public String text() {
    return new String(body, 0, bodyLength, StandardCharsets.UTF_8);
  }

  /// Returns the checksum of the body of the last response.
  public long checksum() {
    var checksum = new CRC32C();
    checksum.update(body, 0, bodyLength);
    return checksum.getValue();
  }

  /// Returns the last `X-Consul-Index`.
  public String index() {
    return index;
  }

  private static boolean hasName(String header, String name) {
    return header.regionMatches(true, 0, name, 0, name.length());
  }

  private static String value(String header) {
    return header.substring(header.indexOf(':') + 1).strip();
  }

  private String readLine() throws IOException {
    for (int length = 0; ; length++) {
      if (position + length == limit) {
        fill();
      }
      if (input[position + length] == '\n') {
        var line = new String(input, position, length - 1, StandardCharsets.ISO_8859_1);
        position += length + 1;
        return line;
      }
    }
  }

  private void readBody(int length) throws IOException {
    if (body.length < bodyLength + length) {
      body = Arrays.copyOf(body, 2 * (bodyLength + length));
    }
    int buffered = Math.min(length, limit - position);
    System.arraycopy(input, position, body, bodyLength, buffered);
    position += buffered;
    if (in.readNBytes(body, bodyLength + buffered, length - buffered) < length - buffered) {
      throw new EOFException("the server closed the connection within a response");
    }
    bodyLength += length;
  }

  /// Moves the unread bytes to the front, and appends at least one.
  private void fill() throws IOException {
    if (input.length == 0) {
      input = new byte[16 * 1024]; // Not earlier, because most watchers never read.
    }
    System.arraycopy(input, position, input, 0, limit - position);
    limit -= position;
    position = 0;
    int count = in.read(input, limit, input.length - limit);
    if (count <= 0) {
      throw new EOFException("the server closed the connection, or sent an overlong header");
    }
    limit += count;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
