package dev.verdigris.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// A request whose connection is open but that has not been sent yet.
///
/// @param abort fails the request; any thread may run it
record Call(Sender sender, Runnable abort) {
  @FunctionalInterface
  interface Sender {
    InputStream send(Consumer<Headers> listener) throws IOException;
  }

  /// The headers of a response.
  @FunctionalInterface
  interface Headers {
    @Nullable String get(String name);
  }

  /// Sends the request once and waits for the response.
  ///
  /// @param listener receives the headers, also those of an error response
  /// @return the response body, which the caller must close
  /// @throws ClientException if the node rejects the request
  InputStream execute(Consumer<Headers> listener) throws IOException {
    return sender.send(listener);
  }

  /// Reuses an idle connection to the node, or opens a new one.
  static Call open(URI node, @Nullable SSLSocketFactory tls, Request request) throws IOException {
    var endpoint = Endpoint.of(node, tls, !Thread.currentThread().isVirtual());
    Connection idle = IdleConnections.GLOBAL.take(endpoint, System.nanoTime());
    if (idle != null) {
      return new Call(listener -> send(idle, request, listener), idle::abort);
    }
    if (JdkCall.isRequired(node)) {
      return JdkCall.open(node, tls, request);
    }
    var connection = new Connection(endpoint);
    connection.open(request.readTimeoutMillis());
    return new Call(listener -> send(connection, request, listener), connection::abort);
  }

  private static InputStream send(
      Connection connection, Request request, Consumer<Headers> listener) throws IOException {
    Response response;
    try {
      response = connection.post(request);
      listener.accept(response::header);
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
