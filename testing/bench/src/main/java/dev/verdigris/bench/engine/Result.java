package dev.verdigris.bench.engine;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What came out of a work.
///
/// @param operations of one round
/// @param plain null if the work has no plain variant
/// @param ratio ours to plain in each round, not of the medians; null if there is no plain variant
record Result(
    Benchmark work, long operations, @Nullable Spread plain, Spread ours, @Nullable Spread ratio) {
  static Result of(Benchmark work, long operations, List<Round> rounds) {
    List<Long> plain = rounds.stream().map(Round::plain).filter(Objects::nonNull).toList();
    Spread ours = Spread.of(rounds.stream().map(Round::ours).toList());
    return plain.isEmpty()
        ? new Result(work, operations, null, ours, null)
        : new Result(
            work,
            operations,
            Spread.of(plain),
            ours,
            Spread.of(
                rounds.stream()
                    .map(round -> (double) round.ours() / Objects.requireNonNull(round.plain()))
                    .toList()));
  }

  /// Operations per CPU second.
  double rate(Spread spread) {
    return operations * (double) TimeUnit.SECONDS.toNanos(1) / Math.max(1, spread.median());
  }

  /// Null if there is no goal.
  @Nullable Boolean isMet() {
    return work.goal().isMet(ratio == null ? null : ratio.median(), rate(ours));
  }
}
