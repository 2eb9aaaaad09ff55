package dev.verdigris.store;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.InterruptibleSorts;
import dev.verdigris.sqlite.NativeMemory;
import dev.verdigris.store.StatementInfo.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A client's query or transaction, from its arrival until it is [closed][#close]. Thread-safe.
///
/// The front end passes it to the store in a [Deadline]. The store [attaches][#attach] it to the
/// connection that runs it, and the registry's limits apply from then on.
public final class TrackedStatement implements AutoCloseable {
  private static final Pattern SPACE = Pattern.compile("[\\s\\p{Cc}\\p{Zl}\\p{Zp}]+");

  /// The use of one connection by a statement.
  ///
  /// @param thread see [NativeMemory#currentThread]
  record Attachment(
      Connection connection,
      State state,
      Path thread,
      long sinceNanos,
      @Nullable Attachment outer) {}

  private final StatementRegistry registry;
  private final long id;
  private final StatementOrigin origin;
  private final long receivedNanos = System.nanoTime();
  private volatile String sql;
  private volatile @Nullable String stopReason;
  private volatile @Nullable Attachment attachment; // written under this, as is the next field
  private long ranNanos;
  private volatile long memoryBytes;

  TrackedStatement(StatementRegistry registry, long id, StatementOrigin origin, String sql) {
    this.registry = registry;
    this.id = id;
    this.origin = origin;
    this.sql = sql;
  }

  public StatementOrigin origin() {
    return origin;
  }

  /// Records which statement of a transaction is running.
  public void setSql(String current) {
    sql = current;
  }

  /// Returns why the statement was stopped, for its client, or null if it may continue.
  public @Nullable String stopReason() {
    return stopReason;
  }

  public boolean isStopped() {
    return stopReason != null;
  }

  /// Declares that the calling thread runs the statement on `connection` until [#detach]. The
  /// connection's stop condition must include [#isStopped]. Calls may be nested.
  public synchronized void attach(Connection connection, State state) {
    attachment =
        new Attachment(
            connection, state, NativeMemory.currentThread(), System.nanoTime(), attachment);
    connection.setValueBudget(MemoryPlan.PROCESS.valueBudgetBytes());
    InterruptibleSorts.stopWhen(() -> isStopped() && attachment != null);
    String reason = stopReason;
    if (reason != null) {
      connection.explainAbort(reason);
    }
  }

  /// Ends the innermost [#attach]. The time limit of an enclosing one starts again.
  public synchronized void detach() {
    Attachment ended = attachment;
    if (ended == null) {
      throw new IllegalStateException("the statement is not attached to a connection");
    }
    long now = System.nanoTime();
    ranNanos += now - ended.sinceNanos();
    if (stopReason != null) {
      ended.connection().clearAbort();
    }
    Attachment outer = ended.outer();
    if (outer == null) {
      InterruptibleSorts.stopWhen(null);
    }
    if (outer == null || outer.connection() != ended.connection()) {
      ended.connection().setValueBudget(0);
    }
    attachment =
        outer == null
            ? null
            : new Attachment(outer.connection(), outer.state(), outer.thread(), now, outer.outer());
  }

  /// Removes the statement from the registry, and logs it if it was slow.
  @Override
  public void close() {
    registry.end(this);
  }

  /// @param denyLargeValues whether to also stop SQLite between two of its interruption checks
  /// @return false if the statement had already been stopped
  synchronized boolean stop(String reason, boolean denyLargeValues) {
    boolean isFirst = stopReason == null;
    Attachment current = attachment;
    if (current != null) {
      current.connection().explainAbort(isFirst ? reason : String.valueOf(stopReason));
      if (denyLargeValues) {
        current.connection().denyLargeValues();
      }
    }
    if (isFirst) {
      stopReason = reason;
    }
    return isFirst;
  }

  long id() {
    return id;
  }

  @Nullable Attachment attachment() {
    return attachment;
  }

  /// Returns the total time of the attachments that have ended.
  synchronized long ranNanos() {
    return ranNanos;
  }

  /// Returns false for the node's bookkeeping of queries that are too short to be listed.
  boolean isListed() {
    return !sql.isEmpty();
  }

  long memoryBytes() {
    return memoryBytes;
  }

  void setMemoryBytes(long bytes) {
    memoryBytes = bytes;
  }

  StatementInfo info() {
    Attachment current = attachment;
    long now = System.nanoTime();
    String text = sql;
    boolean isLong = text.length() > StatementInfo.SQL_CHARS_MAX;
    String excerpt = isLong ? text.substring(0, StatementInfo.SQL_CHARS_MAX - 1) + "…" : text;
    return new StatementInfo(
        id,
        origin,
        current == null ? State.WAITING : current.state(),
        SPACE.matcher(excerpt).replaceAll(" ").strip(),
        Duration.ofNanos(now - receivedNanos),
        Duration.ofNanos(current == null ? 0 : now - current.sinceNanos()),
        memoryBytes);
  }
}
