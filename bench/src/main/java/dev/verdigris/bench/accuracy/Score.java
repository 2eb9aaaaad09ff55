package dev.verdigris.bench.accuracy;

import java.util.List;

/// The instance-seconds for which DNS was wrong, averaged over the asking hosts.
///
/// @param missing for usable instances that were left out
/// @param dead for unusable instances that were returned
record Score(double missing, double dead) {
  static final Score ZERO = new Score(0, 0);

  /// Weights each round by the time until the next one, or until `endNanos`.
  static Score of(List<Round> rounds, long endNanos) {
    Score sum = ZERO;
    for (int i = 0; i < rounds.size(); i++) {
      Round round = rounds.get(i);
      long next = i + 1 < rounds.size() ? rounds.get(i + 1).nanos() : endNanos;
      List<Round.Query> counted = round.queries().stream().filter(Round.Query::isCounted).toList();
      for (Round.Query query : counted) {
        double weight = (next - round.nanos()) / 1e9 / counted.size();
        sum = sum.plus(new Score(weight * query.missing(), weight * query.dead()));
      }
    }
    return sum;
  }

  double wrong() {
    return missing + dead;
  }

  Score plus(Score other) {
    return new Score(missing + other.missing, dead + other.dead);
  }
}
