package dev.verdigris.agent;

import org.jspecify.annotations.Nullable;

/// Forwards an operator's shutdown request to the owner of the process, because the node cannot
/// exit the process itself.
final class StopRequest {
  private volatile @Nullable Runnable handler;

  void setHandler(Runnable handler) {
    this.handler = handler;
  }

  /// Runs the handler on a new thread.
  ///
  /// @throws IllegalStateException if there is no handler because the node is still starting, or is
  ///     embedded in another program
  void submit() {
    Runnable current = handler;
    if (current == null) {
      throw new IllegalStateException(
          "cannot shut down: the node is still starting, or is embedded in another program");
    }
    Thread.ofPlatform().name("stop").daemon().start(current);
  }
}
