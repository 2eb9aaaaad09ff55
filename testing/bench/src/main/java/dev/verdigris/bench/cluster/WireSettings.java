package dev.verdigris.bench.cluster;

import dev.verdigris.cli.nodes.Link;
import java.time.Duration;

/// What stands between nodes.
///
/// @param link between any two
/// @param seed chooses which packets are lost
public record WireSettings(Link link, long seed) {
  public static final WireSettings NONE = new WireSettings(Link.DIRECT, 0);

  /// @param delay one way
  /// @param loss share of packets lost in each direction, from 0 to less than 1
  public WireSettings(Duration delay, double loss, long seed) {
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
