package dev.verdigris.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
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
record Endpoint(String host, int port, @Nullable SSLSocketFactory tls, boolean isSteady) {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  /// Returns the endpoint for `node`, with the TLS settings that `HttpsURLConnection` would use.
  static Endpoint of(URI node, boolean isSteady) {
    boolean isSecured = isSecured(node);
    int port = node.getPort() >= 0 ? node.getPort() : isSecured ? HTTPS_PORT : HTTP_PORT;
    return new Endpoint(
        node.getHost(),
        port,
        isSecured ? HttpsURLConnection.getDefaultSSLSocketFactory() : null,
        isSteady);
  }

  static boolean isSecured(URI node) {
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
  SSLSocket secured(Socket plain, SSLSocketFactory factory) throws IOException {
    var secured = (SSLSocket) factory.createSocket(plain, host, port, true);
    SSLParameters parameters = secured.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    secured.setSSLParameters(parameters);
    secured.startHandshake();
    return secured;
  }

  @Override
  public int hashCode() {
    return host.hashCode() + port; // the other components rarely differ
  }

  /// Returns the value for the `Host` header.
  @Override
  public String toString() {
    boolean isUsual = port == (tls == null ? HTTP_PORT : HTTPS_PORT);
    return isUsual ? host : host + ":" + port;
  }
}
