package dev.verdigris.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;

/// How long things took, in histograms. To be told where they happen; safe for any thread.
public final class Timings {
  /// Corrosion's limits in seconds, and some below its first, within which most writes end here.
  private static final Duration[] LIMITS =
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
            "From the commit of a change on"
                + " another node to its commit here, less what the clocks are known to differ.");
  }

  private Timer queries(String result) {
    return timer(
        "corro_api_queries_processing_time_seconds",
        "From a query's arrival to the" + " last of its rows, by `result`: `success` or `error`.",
        "result",
        result);
  }

  private Timer processing(String source) {
    return timer(
        "corro_agent_changes_processing_time_seconds",
        "What commits took, by"
            + " `source`: `local` from a transaction's arrival to its commit, `remote` from"
            + " when a batch of changesets of other nodes was handed to the writer.",
        "source",
        source);
  }

  private Timer timer(String name, String help, String... labels) {
    return Timer.builder(name)
        .description(help)
        .tags(labels)
        .serviceLevelObjectives(LIMITS)
        .register(registry);
  }

  /// A query of a client has ended.
  public void queried(long nanos, boolean succeeded) {
    (succeeded ? queries : failedQueries).record(nanos, TimeUnit.NANOSECONDS);
  }

  /// A client's request for a transaction has ended.
  public void transacted(long nanos, boolean committed) {
    transactions.increment();
    if (committed) {
      committed(nanos);
    }
  }

  /// A transaction of a client is durable.
  public void committed(long nanos) {
    local.record(nanos, TimeUnit.NANOSECONDS);
  }

  /// A client of PostgreSQL has logged in.
  public void sessionBegan() {
    sessions.increment();
  }

  /// One that had has left.
  public void sessionEnded() {
    sessionsEnded.increment();
  }

  /// Changesets of other nodes have been written together.
  public void merged(long nanos) {
    remote.record(nanos, TimeUnit.NANOSECONDS);
  }

  /// A change of another node is here, so long after its commit there.
  public void lagged(Duration by) {
    lag.record(by);
  }

  long queryCount() {
    return queries.count() + failedQueries.count();
  }

  long transactionCount() {
    return transactions.sum();
  }

  /// Clients of PostgreSQL that have logged in.
  long sessionCount() {
    return sessions.sum();
  }

  /// Those of them that are still there.
  long openSessions() {
    long ended = sessionsEnded.sum(); // first, or there could be fewer than none
    return sessions.sum() - ended;
  }
}
