package dev.verdigris.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;

/// Records durations in histograms. Thread-safe.
public final class Timings {
  /// Corrosion's histogram bucket bounds in seconds, plus smaller ones, because most writes finish
  /// below Corrosion's lowest bound.
  private static final Duration[] BUCKET_BOUNDS =
      DoubleStream.of(
              .0001, .00025, .0005, .001, .005, .025, .05, .1, .2, 1, 2, 3, 4, 5, 10, 30, 60)
          .mapToObj(seconds -> Duration.ofNanos(Math.round(seconds * 1e9)))
          .toArray(Duration[]::new);

  private final MeterRegistry registry;
  private final Timer queries;
  private final Timer failedQueries;
  private final Timer local;
  private final Timer remote;
  private final Timer lag;
  private final LongAdder transactions = new LongAdder();
  private final LongAdder sessions = new LongAdder();
  private final LongAdder sessionsEnded = new LongAdder();

  Timings(MeterRegistry registry) {
    this.registry = registry;
    queries = queries("success");
    failedQueries = queries("error");
    local = processing("local");
    remote = processing("remote");
    lag =
        timer(
            "corro_agent_changes_commit_lag_seconds",
            "Time from a change's commit on its origin node to its commit on this node, corrected"
                + " for known clock skew.");
  }

  private Timer queries(String result) {
    return timer(
        "corro_api_queries_processing_time_seconds",
        "Time from a query's arrival to its last row, by `result`: `success` or `error`.",
        "result",
        result);
  }

  private Timer processing(String source) {
    return timer(
        "corro_agent_changes_processing_time_seconds",
        "Time to commit, by `source`: `local` from the arrival of a transaction, `remote` from the"
            + " submission of a batch of changesets to the writer.",
        "source",
        source);
  }

  private Timer timer(String name, String help, String... labels) {
    return Timer.builder(name)
        .description(help)
        .tags(labels)
        .serviceLevelObjectives(BUCKET_BOUNDS)
        .register(registry);
  }

  /// Records a completed client query.
  public void recordQuery(long nanos, boolean succeeded) {
    (succeeded ? queries : failedQueries).record(nanos, TimeUnit.NANOSECONDS);
  }

  /// Records a completed client transaction request.
  public void recordTransaction(long nanos, boolean committed) {
    transactions.increment();
    if (committed) {
      recordCommit(nanos);
    }
  }

  /// Records a client transaction that is durable.
  public void recordCommit(long nanos) {
    local.record(nanos, TimeUnit.NANOSECONDS);
  }

  /// Records a PostgreSQL login.
  public void recordLogin() {
    sessions.increment();
  }

  /// Records the end of a logged-in PostgreSQL session.
  public void recordLogout() {
    sessionsEnded.increment();
  }

  /// Records the time taken to apply a batch of remote changesets.
  public void recordMerge(long nanos) {
    remote.record(nanos, TimeUnit.NANOSECONDS);
  }

  /// Records the time from a change's commit on its origin node to its commit on this node.
  public void recordLag(Duration duration) {
    lag.record(duration);
  }

  long queryCount() {
    return queries.count() + failedQueries.count();
  }

  long transactionCount() {
    return transactions.sum();
  }

  /// Returns the total number of PostgreSQL logins.
  long sessionCount() {
    return sessions.sum();
  }

  /// Returns the number of open PostgreSQL sessions.
  long openSessions() {
    long ended = sessionsEnded.sum(); // read first, so that the difference is never negative
    return sessions.sum() - ended;
  }
}
