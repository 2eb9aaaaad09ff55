package dev.verdigris.node.verify;

import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;

/// Carries requests to one peer. One thread at a time may use it.
interface ReplicaSession extends AutoCloseable {
  VerifyResponse ask(VerifyRequest request) throws InterruptedException;

  /// Returns the size of all frames sent and received.
  long bytes();

  /// Releases the connection. A later request opens the session again.
  @Override
  void close();
}
