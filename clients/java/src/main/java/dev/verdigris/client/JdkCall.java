package dev.verdigris.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Sends requests with the JDK's `HttpURLConnection`, for programs that use settings which only
/// that class honors. Every transaction after the first on a connection takes an extra millisecond,
/// in which the JDK checks that the connection is still open.
final class JdkCall {
  private JdkCall() {}

  /// Returns whether the program has configured a proxy, an authenticator, a cookie handler, a user
  /// agent or custom TLS settings.
  static boolean isRequired(URI node) {
    return Authenticator.getDefault() != null
        || CookieHandler.getDefault() != null
        || System.getProperty("http.agent") != null
        || hasProxy(node)
        || Endpoint.isHttps(node) && hasCustomTls();
  }

  private static boolean hasProxy(URI node) {
    ProxySelector selector = ProxySelector.getDefault();
    List<Proxy> proxies = selector == null ? List.of() : selector.select(node);
    return !proxies.isEmpty() && proxies.get(0).type() != Proxy.Type.DIRECT;
  }

  private static boolean hasCustomTls() {
    String verifier = HttpsURLConnection.getDefaultHostnameVerifier().getClass().getName();
    return !verifier.startsWith("javax.net.ssl.")
        || System.getProperty("https.protocols") != null
        || System.getProperty("https.cipherSuites") != null;
  }

  /// Connects to the node. Nothing is sent until the call is executed.
  static Call open(URI node, @Nullable SSLSocketFactory tls, Request request) throws IOException {
    var connection = (HttpURLConnection) node.resolve(request.target()).toURL().openConnection();
    if (tls != null && connection instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(tls);
    }
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(Connection.CONNECT_MILLIS_MAX);
    connection.setReadTimeout(request.readTimeoutMillis());
    connection.setRequestProperty("content-type", "application/json");
    connection.setRequestProperty(Request.ERRORS_HEADER, Request.ERRORS_PLAIN);
    if (request.bearerToken() != null) {
      connection.setRequestProperty("authorization", "Bearer " + request.bearerToken());
    }
    if (request.idempotencyKey() != null) {
      connection.setRequestProperty(Request.KEY_HEADER, request.idempotencyKey());
    }
    byte[] body = request.body();
    connection.setRequestMethod(body == null ? "GET" : "POST");
    connection.setDoOutput(body != null);
    if (body != null && !request.isRepeatable()) { // otherwise the JDK may resend the buffered body
      connection.setFixedLengthStreamingMode(body.length);
    }
    connection.connect();
    return new Call(listener -> send(connection, body, listener), connection::disconnect);
  }

  private static InputStream send(
      HttpURLConnection connection, byte @Nullable [] body, Consumer<Call.Headers> listener)
      throws IOException {
    if (body != null) {
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body);
      }
    }
    int status = connection.getResponseCode();
    listener.accept(connection::getHeaderField);
    if (status == HttpURLConnection.HTTP_OK) {
      return connection.getInputStream();
    }
    InputStream errors = connection.getErrorStream();
    throw VerdigrisClient.errorResponse(
        status, errors == null ? InputStream.nullInputStream() : errors);
  }
}
