package dev.verdigris.swim;

import java.time.Duration;

/// Lifeguard's local health multiplier. The score is 0 when this node is healthy, and rises with
/// evidence that this node, rather than its peers, is slow. A slow node gives its peers more time
/// before it suspects them.
///
/// The evidence is a timer that fires late, a probe period in which no target or helper responds,
/// and a suspicion of this node.
final class LocalHealthMultiplier {
  private final int max;
  private int score;

  LocalHealthMultiplier(int max) {
    this.max = max;
  }

  int score() {
    return score;
  }

  void worsen(int by) {
    score = Math.min(max, score + by);
  }

  void improve() {
    score = Math.max(0, score - 1);
  }

  Duration scale(Duration time) {
    return time.multipliedBy(score + 1L);
  }
}
