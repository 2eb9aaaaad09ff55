package dev.verdigris.agent;

import org.jspecify.annotations.Nullable;

/// The way from an operator who wants the node to end to the process, which alone can do that.
final class StopRequest {
  private volatile @Nullable Runnable process;

  void answeredBy(Runnable process) {
    this.process = process;
  }

  /// @throws IllegalStateException if the node is part of another program
  void make() {
    Runnable asked = process;
    if (asked == null) {
      throw new IllegalStateException(
          "the node is part of another program," + " which it cannot end");
    }
    Thread.ofPlatform().name("stop").daemon().start(asked);
  }
}
