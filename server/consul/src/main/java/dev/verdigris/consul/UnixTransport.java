package dev.verdigris.consul;

import dev.verdigris.unix.SocketPath;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Connects to Consul over a Unix socket, which the JDK's HTTP client does not support.
///
/// Uses HTTP/1.0 with one connection per request. The response ends when the connection closes.
final class UnixTransport implements Transport {
  private static final int LINE_BYTES_MAX = 64 * 1024;

  private final Path socket;

  UnixTransport(Path socket) {
    this.socket = socket;
  }

  @Override
  public CompletableFuture<ConsulResponse> get(String target, Map<String, String> headers) {
    var response = new CompletableFuture<ConsulResponse>();
    Thread requestThread =
        Thread.ofVirtual()
            .name("consul-socket")
            .start(
                () -> {
                  try {
                    response.complete(send(target, headers));
                  } catch (IOException | RuntimeException failure) {
                    response.completeExceptionally(failure);
                  }
                });
    response.whenComplete(
        (_, _) -> requestThread.interrupt()); // the interrupt closes the thread's channel
    return response;
  }

  private ConsulResponse send(String target, Map<String, String> headers) throws IOException {
    var request =
        new StringBuilder("GET ").append(target).append(" HTTP/1.0\r\nHost: localhost\r\n");
    headers.forEach(
        (name, value) -> request.append(name).append(": ").append(value).append("\r\n"));
    var bytes =
        ByteBuffer.wrap(request.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
    try (SocketPath path = SocketPath.to(socket);
        var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      channel.connect(path.address());
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      return read(new BufferedInputStream(Channels.newInputStream(channel)));
    }
  }

  private static ConsulResponse read(InputStream in) throws IOException {
    String[] status = line(in).split(" ", 3);
    if (status.length < 2 || !status[1].matches("\\d{3}")) {
      throw new IOException("the response is not valid HTTP");
    }
    String index = null;
    long length = -1;
    boolean isFiltered = false;
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      int colon = line.indexOf(':');
      String value = line.substring(colon + 1).strip();
      switch (line.substring(0, Math.max(0, colon)).toLowerCase(Locale.ROOT)) {
        case ConsulResponse.INDEX_HEADER -> index = value;
        case ConsulResponse.FILTERED_HEADER -> isFiltered = true;
        case "content-length" -> length = ConsulResponse.index(value);
        default -> {}
      }
    }
    return new ConsulResponse(
        Integer.parseInt(status[1]), ConsulResponse.index(index), isFiltered, body(in, length));
  }

  /// @param length the value of `Content-Length`; -1 if the header is absent
  private static byte[] body(InputStream in, long length) throws IOException {
    byte[] body = in.readNBytes(RESPONSE_BYTES_MAX);
    if (in.read() >= 0) {
      throw new IOException("the response is larger than " + (RESPONSE_BYTES_MAX >> 20) + " MiB");
    }
    if (length >= 0 && body.length != length) {
      throw new IOException("the response body has " + body.length + " bytes, expected " + length);
    }
    return body;
  }

  private static String line(InputStream in) throws IOException {
    var line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.size() == LINE_BYTES_MAX) {
        throw new IOException("the response headers are truncated or too long");
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.ISO_8859_1).stripTrailing();
  }

  /// Does nothing, because no connection is kept open.
  @Override
  public void close() {}
}
