package dev.verdigris.node.settings;

import java.time.Duration;

/// The settings of the background comparison with peers.
///
/// @param enabled whether this node starts comparisons. It responds to peers in any case
/// @param repair whether the comparison repairs local rows, or only reports them
/// @param interval the pause between two passes over all tables
/// @param cpuPercent the share of one core that comparisons use, from 1 to 100. Half of it is left
///     for responding to peers
public record VerifySettings(boolean enabled, boolean repair, Duration interval, int cpuPercent) {
  public static final VerifySettings DEFAULT =
      new VerifySettings(true, true, Duration.ofSeconds(30), 1);

  public VerifySettings {
    if (cpuPercent < 1 || cpuPercent > 100) {
      throw new IllegalArgumentException(
          "the CPU share must be between 1 and 100 percent, but is " + cpuPercent);
    }
  }
}
