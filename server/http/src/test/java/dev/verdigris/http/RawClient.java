package dev.verdigris.http;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// A socket client that sends raw HTTP/1.1 and reads only on demand.
public final class RawClient implements AutoCloseable {
  private final Socket socket = new Socket();
  private final InputStream in;

  RawClient(InetSocketAddress address) throws IOException {
    socket.setReceiveBufferSize(16 * 1024);
    socket.setSoTimeout(60_000);
    socket.connect(address);
    in = new BufferedInputStream(socket.getInputStream());
  }

  public static String post(String target, String body, String... headers) {
    var head = new StringBuilder("POST " + target + " HTTP/1.1\r\nhost: x\r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    return head
        + "content-type: application/json\r\ncontent-length: "
        + body.getBytes(StandardCharsets.UTF_8).length
        + "\r\n\r\n"
        + body;
  }

  void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Shuts down the sending side. The client can still read.
  void shutdownOutput() throws IOException {
    socket.shutdownOutput();
  }

  /// Reads the head of the next response, and its body if it has a `Content-Length`. A chunked body
  /// is left unread.
  String response() throws IOException {
    var head = new ByteArrayOutputStream();
    while (!head.toString(StandardCharsets.UTF_8).endsWith("\r\n\r\n")) {
      int b = in.read();
      if (b < 0) {
        return head.toString(StandardCharsets.UTF_8);
      }
      head.write(b);
    }
    String text = head.toString(StandardCharsets.UTF_8);
    int at = text.indexOf("content-length: ");
    if (at < 0) {
      return text;
    }
    int length = Integer.parseInt(text.substring(at + 16, text.indexOf('\r', at)));
    return text + new String(in.readNBytes(length), StandardCharsets.UTF_8);
  }

  /// Reads up to and including `end`.
  String readUntil(String end) throws IOException {
    var text = new ByteArrayOutputStream();
    byte[] last = end.getBytes(StandardCharsets.UTF_8);
    int matched = 0;
    while (matched < last.length) {
      int b = in.read();
      if (b < 0) {
        break;
      }
      text.write(b);
      matched = b == last[matched] ? matched + 1 : b == last[0] ? 1 : 0;
    }
    return text.toString(StandardCharsets.UTF_8);
  }

  /// Returns whether the server has closed the connection.
  boolean isAtEnd() throws IOException {
    return in.read() < 0;
  }

  /// Closes the connection with a TCP reset.
  void reset() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
