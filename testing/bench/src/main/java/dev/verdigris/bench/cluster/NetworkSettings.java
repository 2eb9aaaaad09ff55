package dev.verdigris.bench.cluster;

import dev.verdigris.cli.nodes.Link;
import java.time.Duration;

/// The emulated network between nodes.
///
/// @param link the link between any two nodes
/// @param seed the random seed for packet loss
public record NetworkSettings(Link link, long seed) {
  public static final NetworkSettings NONE = new NetworkSettings(Link.DIRECT, 0);

  /// Creates the settings.
  ///
  /// @param delay the one-way delay
  /// @param loss the fraction of packets lost in each direction, at least 0 and less than 1
  public NetworkSettings(Duration delay, double loss, long seed) {
    this(new Link(delay, loss), seed);
  }

  Duration delay() {
    return link.delay();
  }

  double loss() {
    return link.loss();
  }

  boolean isNone() {
    return link.equals(Link.DIRECT);
  }
}
