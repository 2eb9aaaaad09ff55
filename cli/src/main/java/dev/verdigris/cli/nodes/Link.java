package dev.verdigris.cli.nodes;

import java.time.Duration;

/// What lies between two nodes.
///
/// @param delay how late packets arrive, one way
/// @param loss share of packets lost in each direction, from 0 to less than 1
public record Link(Duration delay, double loss) {
  /// Nothing but this machine.
  public static final Link DIRECT = new Link(Duration.ZERO, 0);

  public Link {
    if (delay.isNegative() || !(loss >= 0 && loss < 1)) {
      throw new IllegalArgumentException("no wire is like this: " + delay + ", loss " + loss);
    }
  }

  boolean isDirect() {
    return delay.isZero() && loss == 0;
  }
}
