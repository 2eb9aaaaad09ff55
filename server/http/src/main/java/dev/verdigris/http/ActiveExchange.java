package dev.verdigris.http;

/// What is under way on a connection: a request with its answer, or the events that follow an
/// answer when the thread of its request has ended. For any thread.
sealed interface ActiveExchange permits Exchange, EventFlow {
  /// The client closed the connection or reset the stream.
  void clientGone();

  /// The connection closes after this answer.
  void closeAfter();

  /// Cuts the connection, or the stream of it, in the middle of the answer.
  void abort();

  /// Whether another request may follow on the connection.
  boolean keepsConnection();

  /// To be called once a second.
  void tick();
}
