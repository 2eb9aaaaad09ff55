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

/// Where a connection leads, and how. Requests to equal peers may share one.
///
/// @param host as it stands in the address
/// @param tls null for none
/// @param isSteady whether the connection outlives an interruption of the thread that waits on it;
///     only of platform threads
record Endpoint(String host, int port, @Nullable SSLSocketFactory tls, boolean isSteady) {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  /// With the TLS that `HttpsURLConnection` would use.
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

  /// Greets the peer, whose certificate must be for its host.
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
    return host.hashCode() + port; // the rest is mostly the same
  }

  /// As the header `host` wants it.
  @Override
  public String toString() {
    boolean isUsual = port == (tls == null ? HTTP_PORT : HTTPS_PORT);
    return isUsual ? host : host + ":" + port;
  }
}
