package dev.verdigris.consul;

import dev.verdigris.unix.SocketPath;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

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
  public Reply send(
      String method, String target, Map<String, String> headers, byte[] body, Duration timeout)
      throws IOException {
    if (Files.notExists(socket)) {
      throw new ConnectException(socket + " does not exist");
    }
    var head = new StringBuilder(method + " " + target + " HTTP/1.0\r\nHost: localhost\r\n");
    headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
    head.append("Content-Length: ").append(body.length).append("\r\n\r\n");
    var channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try (SocketPath path = SocketPath.to(socket)) {
      channel.connect(path.address());
      OutputStream out = Channels.newOutputStream(channel);
      out.write(head.toString().getBytes(StandardCharsets.ISO_8859_1));
      out.write(body);
      return read(
          new BufferedInputStream(Channels.newInputStream(new TimedChannel(channel, timeout))));
    } catch (IOException | RuntimeException failure) {
      channel.close();
      throw failure;
    }
  }

  private static Reply read(InputStream in) throws IOException {
    String[] status = line(in).split(" ", 3);
    if (status.length < 2 || !status[1].matches("\\d{3}")) {
      throw new IOException("the response is not valid HTTP");
    }
    String index = null;

    boolean isFiltered = false;
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      int colon = line.indexOf(':');
      String value = line.substring(colon + 1).strip();
      switch (line.substring(0, Math.max(0, colon)).toLowerCase(Locale.ROOT)) {
        case ConsulResponse.INDEX_HEADER -> index = value;
        case ConsulResponse.FILTERED_HEADER -> isFiltered = true;

        default -> {}
      }
    }
    return new Reply(Integer.parseInt(status[1]), ConsulResponse.index(index), isFiltered, in);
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

  /// Adds a read timeout, which Unix sockets lack in the JDK.
  private record TimedChannel(SocketChannel channel, Duration timeout)
      implements ReadableByteChannel {
    @Override
    public int read(ByteBuffer into) throws IOException {
      var read = new FutureTask<>(() -> channel.read(into));
      Thread.startVirtualThread(read);
      try {
        return read.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException failure) {
        throw new IOException("the connection has failed", failure);
      } catch (TimeoutException _) {
        throw new SocketTimeoutException("the request timed out");
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the request was cancelled");
      } finally {
        read.cancel(true);
      }
    }

    @Override
    public boolean isOpen() {
      return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
