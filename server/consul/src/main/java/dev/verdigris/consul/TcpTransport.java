package dev.verdigris.consul;

import dev.verdigris.component.HttpUrls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Connects over TCP, with or without TLS. Unlike `HttpClient`, `HttpURLConnection` has a timeout for a
/// body that is streamed.
final class TcpTransport implements Transport {
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  private final URI server;

  /// The JDK reuses a connection only with the same instance.
  private final @Nullable SSLSocketFactory sockets;

  /// @param address `HOST:PORT`
  /// @param tls null for plain HTTP
  TcpTransport(String address, @Nullable SSLContext tls) {
    server = URI.create((tls == null ? "http://" : "https://") + address);
    sockets = tls == null ? null : tls.getSocketFactory();
  }

  @Override
  public Reply send(
      String method, String target, Map<String, String> headers, byte[] body, Duration timeout)
      throws IOException {
    URI url = URI.create(HttpUrls.connectable(server) + target);
    var connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    if (sockets != null && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(sockets);
    }
    connection.setRequestMethod(method);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
    connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
    headers.forEach(connection::setRequestProperty);
    if (method.equals("PUT") || method.equals("POST")) {
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body);
      }
    }
    int status = connection.getResponseCode();
    InputStream content =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream();
    return new Reply(
        status,
        ConsulResponse.index(connection.getHeaderField(ConsulResponse.INDEX_HEADER)),
        connection.getHeaderField(ConsulResponse.FILTERED_HEADER) != null,
        content == null ? InputStream.nullInputStream() : content);
  }
}
