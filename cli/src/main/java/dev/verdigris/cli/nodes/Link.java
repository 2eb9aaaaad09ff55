package dev.verdigris.cli.nodes;

import java.time.Duration;

/// The simulated network conditions between two nodes.
///
/// @param delay the one-way latency
/// @param loss the fraction of packets lost in each direction; at least 0 and less than 1
public record Link(Duration delay, double loss) {
  /// A link with no added latency or loss.
  public static final Link DIRECT = new Link(Duration.ZERO, 0);

  public Link {
    if (delay.isNegative() || !(loss >= 0 && loss < 1)) {
      throw new IllegalArgumentException(
          "the delay must not be negative and the loss must be in [0, 1), but got delay "
              + delay
              + ", loss "
              + loss);
    }
  }

  boolean isDirect() {
    return delay.isZero() && loss == 0;
  }
}
