package dev.verdigris.bench.engine;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The result of a benchmark.
///
/// @param operations the number of operations per round
/// @param plain null if the benchmark has no plain variant
/// @param ratio the per-round ratios of replicated to plain cost (not the ratio of the medians), or
///     null if there is no plain variant
record Result(
    Benchmark benchmark,
    long operations,
    @Nullable RoundStats plain,
    RoundStats replicated,
    @Nullable RoundStats ratio) {
  static Result of(Benchmark benchmark, long operations, List<Round> rounds) {
    List<Long> plain = rounds.stream().map(Round::plain).filter(Objects::nonNull).toList();
    RoundStats replicated = RoundStats.of(rounds.stream().map(Round::replicated).toList());
    return plain.isEmpty()
        ? new Result(benchmark, operations, null, replicated, null)
        : new Result(
            benchmark,
            operations,
            RoundStats.of(plain),
            replicated,
            RoundStats.of(
                rounds.stream()
                    .map(
                        round ->
                            (double) round.replicated() / Objects.requireNonNull(round.plain()))
                    .toList()));
  }

  /// Returns the operations per CPU second.
  double rate(RoundStats stats) {
    return operations * (double) TimeUnit.SECONDS.toNanos(1) / Math.max(1, stats.median());
  }

  /// Returns whether the goal is met, or null if there is no goal.
  @Nullable Boolean isMet() {
    return benchmark.goal().isMet(ratio == null ? null : ratio.median(), rate(replicated));
  }
}
