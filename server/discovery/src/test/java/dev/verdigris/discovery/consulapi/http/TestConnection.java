package dev.verdigris.discovery.consulapi.http;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// An HTTP connection on which a test controls every byte.
public final class TestConnection implements AutoCloseable {
  public record Received(int status, Map<String, String> headers, String body) {
    public long index() {
      return Long.parseLong(headers.getOrDefault("X-Consul-Index", "none"));
    }
  }

  private final Socket socket = new Socket();
  private final InputStream in;

  public TestConnection(InetSocketAddress address) throws IOException {
    socket.setReceiveBufferSize(64 * 1024);
    socket.connect(address);
    socket.setSoTimeout(60_000);
    in = new BufferedInputStream(socket.getInputStream());
  }

  public TestConnection write(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    return this;
  }

  /// Sends a request without a body for a path below `/v1/`.
  public TestConnection send(String method, String path, String... headers) throws IOException {
    var head = new StringBuilder(method + " /v1/" + path + " HTTP/1.1\r\n");
    for (String each : headers) {
      head.append(each).append("\r\n");
    }
    return write(head + "\r\n");
  }

  public Received get(String path, String... headers) throws IOException {
    return send("GET", path, headers).receive();
  }

  public Received receive() throws IOException {
    Received head = receiveHead();
    byte[] body =
        in.readNBytes(Integer.parseInt(head.headers().getOrDefault("Content-Length", "0")));
    return new Received(head.status(), head.headers(), new String(body, StandardCharsets.UTF_8));
  }

  Received receiveHead() throws IOException {
    int status = Integer.parseInt(line().split(" ", -1)[1]);
    var headers = new TreeMap<String, String>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] parts = line.split(": ", 2);
      headers.put(parts[0], parts[1]);
    }
    return new Received(status, headers, "");
  }

  boolean isClosedByServer() throws IOException {
    return in.read() < 0;
  }

  private String line() throws IOException {
    var line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException();
      }
      line.append((char) c);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
