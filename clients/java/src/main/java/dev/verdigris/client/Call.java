package dev.verdigris.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;

/// A request whose connection is open but that has not been sent yet.
@FunctionalInterface
interface Call {
  /// Sends the request once and waits for the response.
  ///
  /// @return the response body, which the caller must close
  /// @throws ClientException if the node rejects the request
  InputStream make() throws IOException;

  /// Reuses an idle connection to the node, or opens a new one.
  static Call open(URI node, Request request) throws IOException {
    var peer = Endpoint.of(node, !isVirtual(Thread.currentThread()));
    Connection kept = IdleConnections.OF_PROCESS.take(peer, System.nanoTime());
    if (kept != null) {
      return () -> body(kept, request);
    }
    if (JdkCall.isWanted(node)) {
      return JdkCall.open(node, request);
    }
    var connection = new Connection(peer);
    connection.open(request.silenceMillisMax());
    return () -> body(connection, request);
  }

  /// Recognizes a virtual thread by the thread group name that JEP 444 specifies, because Java 17
  /// has no `Thread.isVirtual`.
  private static boolean isVirtual(Thread thread) {
    ThreadGroup group = thread.getThreadGroup();
    return group != null && "VirtualThreads".equals(group.getName());
  }

  private static InputStream body(Connection connection, Request request) throws IOException {
    Response answer;
    try {
      answer = connection.post(request);
    } catch (IOException | RuntimeException failure) {
      connection.close();
      throw failure;
    }
    if (answer.status() == HttpURLConnection.HTTP_OK) {
      return answer.body().detached();
    }
    try (InputStream body = answer.body()) {
      throw VerdigrisClient.refusal(answer.status(), body);
    }
  }
}
