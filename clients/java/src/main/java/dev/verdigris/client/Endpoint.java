package dev.verdigris.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.UnknownHostException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The destination and transport settings of a connection. Requests to equal endpoints may share a
/// connection.
///
/// @param host the host as written in the URI
/// @param tls the TLS socket factory; null for plain HTTP
/// @param isUninterruptible whether the connection stays open when a thread that waits on it is
///     interrupted; supported only for platform threads
record Endpoint(String host, int port, @Nullable SSLSocketFactory tls, boolean isUninterruptible) {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  /// Returns the endpoint for `node`, with the TLS settings that `HttpsURLConnection` would use.
  static Endpoint of(URI node, boolean isUninterruptible) {
    return of(node, null, isUninterruptible);
  }

  /// @param tls replaces the default TLS settings, unless it is null
  static Endpoint of(URI node, @Nullable SSLSocketFactory tls, boolean isUninterruptible) {
    boolean isHttps = isHttps(node);
    URL url = toUrl(node);
    int port = url.getPort() >= 0 ? url.getPort() : isHttps ? HTTPS_PORT : HTTP_PORT;
    return new Endpoint(
        url.getHost(),
        port,
        !isHttps ? null : tls == null ? HttpsURLConnection.getDefaultSSLSocketFactory() : tls,
        isUninterruptible);
  }

  /// Converts to a URL, because [URI] reports no host or port if the host name has an underscore.
  ///
  /// @throws IllegalArgumentException if `node` is not a URL with a host
  static URL toUrl(URI node) {
    try {
      URL url = node.toURL();
      if (!url.getHost().isEmpty()) {
        return url;
      }
    } catch (MalformedURLException | IllegalArgumentException malformed) {
      // Reported below.
    }
    throw new IllegalArgumentException("expected a node URI with a host, but got " + node);
  }

  static boolean isHttps(URI node) {
    return "https".equalsIgnoreCase(node.getScheme());
  }

  InetSocketAddress resolve() throws UnknownHostException {
    var address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new UnknownHostException(host);
    }
    return address;
  }

  /// Performs the TLS handshake and verifies that the server's certificate matches the host.
  SSLSocket startTls(Socket tcpSocket, SSLSocketFactory factory) throws IOException {
    var tlsSocket = (SSLSocket) factory.createSocket(tcpSocket, host, port, true);
    SSLParameters parameters = tlsSocket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    tlsSocket.setSSLParameters(parameters);
    tlsSocket.startHandshake();
    return tlsSocket;
  }

  @Override
  public int hashCode() {
    return host.hashCode() + port; // the other components rarely differ
  }

  /// Returns the value for the `Host` header.
  @Override
  public String toString() {
    boolean isDefaultPort = port == (tls == null ? HTTP_PORT : HTTPS_PORT);
    return isDefaultPort ? host : host + ":" + port;
  }
}
