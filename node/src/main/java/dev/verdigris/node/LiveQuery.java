package dev.verdigris.node;

import dev.verdigris.live.EventStream;
import dev.verdigris.live.ParameterExpander;
import dev.verdigris.live.Start;
import dev.verdigris.model.SqlValue;
import dev.verdigris.node.VerdigrisException.Code;
import dev.verdigris.sqlite.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A subscription to a query: first its result, then every change to that result, whichever node
/// made the write. See [VerdigrisNode#subscribe].
///
/// The application pulls the events, so a slow subscriber delays neither writers nor other
/// subscribers. Its unread changes stay on disk. Only one thread may read at a time, but any thread
/// may call [#close].
public final class LiveQuery implements AutoCloseable {
  /// How often a waiting reader checks whether the node has failed, which wakes no stream.
  private static final long FAILURE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The delay between attempts to subscribe while the node or its live queries are restarting.
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final ActorGate gate;
  private final String sql;
  private final List<SqlValue> parameters;
  private final Semaphore wakeUps = new Semaphore(0);
  private final Runnable wake = wakeUps::release;
  private LiveEventDecoder decoder = new LiveEventDecoder();
  private volatile EventStream stream;
  private volatile boolean closed;

  LiveQuery(ActorGate gate, String sql, List<SqlValue> parameters) {
    this.gate = gate;
    this.sql = sql;
    this.parameters = parameters;
    this.stream = subscribe();
  }

  /// Waits for the next event.
  ///
  /// @return null if this subscription or its node has been closed
  /// @throws VerdigrisException if the node has failed, or the query can no longer be evaluated,
  ///     for example because its table was dropped
  public @Nullable LiveEvent take() throws InterruptedException {
    return next(Long.MAX_VALUE);
  }

  /// Like [#take], but also returns null if no event occurs within `timeout`.
  public @Nullable LiveEvent poll(Duration timeout) throws InterruptedException {
    return next(TimeUnit.NANOSECONDS.convert(timeout));
  }

  /// Returns whether this subscription or its node has been closed.
  public boolean isClosed() {
    return closed || gate.isClosed();
  }

  /// Ends the subscription, and releases a thread that waits in [#take] or [#poll].
  @Override
  public void close() {
    closed = true;
    stream.close();
    wake.run();
  }

  private @Nullable LiveEvent next(long timeoutNanos) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (!isClosed()) {
      LiveEvent event = decoder.poll();
      if (event != null) {
        return event;
      }
      wakeUps.drainPermits();
      byte[] bytes = stream.next(wake);
      if (bytes != null) {
        decoder.accept(bytes);
        continue;
      }
      gate.requireNotFailed();
      boolean ended = stream.isEnded();
      if (ended && tryResubscribe()) {
        continue;
      }
      long remainingNanos = timeoutNanos - (System.nanoTime() - startNanos);
      if (remainingNanos <= 0) {
        return null;
      }
      if (!isClosed()) { // close() may have released its permit before drainPermits()
        var _ =
            wakeUps.tryAcquire(
                Math.min(remainingNanos, ended ? RETRY_NANOS : FAILURE_CHECK_NANOS),
                TimeUnit.NANOSECONDS);
      }
    }
    return null;
  }

  /// Replaces a stream that has ended. Returns false if the node cannot accept a subscription yet.
  private boolean tryResubscribe() {
    String error = decoder.errorBeforeSnapshot();
    decoder = new LiveEventDecoder();
    if (error != null) {
      throw new VerdigrisException(Code.SQL, error, null);
    }
    if (isClosed() || !gate.hasActor()) {
      return false;
    }
    stream.close();
    try {
      stream = subscribe();
    } catch (VerdigrisException failure) {
      if (failure.code() == Code.BUSY || isClosed()) {
        return false;
      }
      throw failure;
    }
    if (closed) { // close() may have seen the previous stream
      stream.close();
    }
    return true;
  }

  private EventStream subscribe() {
    return gate.call(
        (actor, _) -> actor.liveQueries().subscribe(sql, this::expand, new Start.Rows()).events());
  }

  private String expand(Statement statement) {
    Statements.requireParameterCount(statement, parameters);
    var expander = new ParameterExpander(statement);
    for (int i = 0; i < parameters.size(); i++) {
      expander.put(i + 1, parameters.get(i));
    }
    return expander.text();
  }
}
