package dev.verdigris.http.transport;

/// The work in progress on a connection: a request and its response, or the event stream that
/// continues after the request thread has finished. Thread-safe.
sealed interface ActiveExchange permits Exchange, EventSender {
  /// Signals that the client closed the connection or reset the stream.
  void onClientDisconnected();

  /// Closes the connection after this response.
  void closeAfterResponse();

  /// Closes the connection, or the HTTP/2 stream, without completing the response.
  void abort();

  /// Returns whether the connection can be reused for another request.
  boolean keepsConnection();

  /// Performs periodic work. Must be called once per second.
  void tick();
}
