package dev.verdigris.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// A request whose connection is open but that has not been sent yet.
@FunctionalInterface
interface Call {
  /// Sends the request once and waits for the response.
  ///
  /// @return the response body, which the caller must close
  /// @throws ClientException if the node rejects the request
  InputStream execute() throws IOException;

  /// Reuses an idle connection to the node, or opens a new one.
  static Call open(URI node, @Nullable SSLSocketFactory tls, Request request) throws IOException {
    var endpoint = Endpoint.of(node, tls, !isVirtual(Thread.currentThread()));
    Connection idle = IdleConnections.GLOBAL.take(endpoint, System.nanoTime());
    if (idle != null) {
      return () -> send(idle, request);
    }
    if (JdkCall.isRequired(node)) {
      return JdkCall.open(node, tls, request);
    }
    var connection = new Connection(endpoint);
    connection.open(request.readTimeoutMillis());
    return () -> send(connection, request);
  }

  /// Recognizes a virtual thread by the thread group name that JEP 444 specifies, because Java 17
  /// has no `Thread.isVirtual`.
  private static boolean isVirtual(Thread thread) {
    ThreadGroup group = thread.getThreadGroup();
    return group != null && "VirtualThreads".equals(group.getName());
  }

  private static InputStream send(Connection connection, Request request) throws IOException {
    Response response;
    try {
      response = connection.post(request);
    } catch (IOException | RuntimeException failure) {
      connection.close();
      throw failure;
    }
    if (response.status() == HttpURLConnection.HTTP_OK) {
      return response.body().bufferIfShort();
    }
    try (InputStream body = response.body()) {
      throw VerdigrisClient.errorResponse(response.status(), body);
    }
  }
}
