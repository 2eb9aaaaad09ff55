package dev.verdigris.live;

import dev.verdigris.hash.SeaHash;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.model.SqlValue;
import dev.verdigris.store.StatementOrigin;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The in-memory state of one live query.
///
/// Guarded by the engine's lock, except for the members marked as thread-safe.
final class LiveQuery {
  private static final HexFormat HEX = HexFormat.of();

  /// The origin of work that serves all subscribers, or whose first subscriber is not known.
  static final StatementOrigin NO_CLIENT = StatementOrigin.of(StatementOrigin.Source.LIVE_QUERY);

  /// Precedes the SQL of a query that publishes its sort keys. It cannot share the stream of the
  /// same query without them, because a row that only moves is a change in just one of the two.
  static final String SORT_KEYS_PREFIX = "/* verdigris:sort-keys */ ";

  private final UUID id;
  private final StatementOrigin origin;
  private final String sql;
  private final EventChannel channel;
  private final BlockingReply<Boolean> accepted = new BlockingReply<>();
  private final boolean isRestored;
  private volatile UUID subscriptionId;
  private volatile @Nullable UUID syncedId;
  private volatile long number;
  private volatile byte[] columns = new byte[0];
  private volatile @Nullable QueryTemplate template;
  private volatile long lastChange;
  private volatile long lastCommittedChange;
  private volatile EventStream.Failure failure = EventStream.Failure.QUERY_FAILED;
  private volatile long rows;
  private volatile long pauseNanos;
  private volatile double cost;
  private volatile boolean hasUnpublishedMoves;

  private final SequencedMap<UUID, Long> subscriptionIds = LinkedHashMap.newLinkedHashMap(1);
  private @Nullable UUID issuedId;
  private boolean isDurable;
  private List<SqlValue> routingValues = List.of();
  private long lastRow;
  private volatile boolean open;
  private int run;
  private int completedRun;
  private boolean running;
  private boolean stale;
  private boolean isMidBatch;
  private long dueNanos;
  private long idleSinceNanos;
  private long firstRetainedChange = 1;
  private long lastChangeAtPreviousExpiry;
  private long historyBytes;
  private long spentNanos;

  /// Creates a new query.
  LiveQuery(
      UUID id, String sql, StatementOrigin origin, long nowNanos, MemoryAccount bufferedBytes) {
    this.origin = origin;
    this.id = id;
    this.subscriptionId = id;
    this.isRestored = false;
    this.sql = sql;
    this.channel = new EventChannel(0, false, EventChannel.LAG_BYTES_MAX, bufferedBytes);
    this.idleSinceNanos = nowNanos;
  }

  /// Restores a query that was loaded from disk at startup.
  LiveQuery(ResultLoader.StoredQuery stored, MemoryAccount bufferedBytes) {
    this.id = stored.id();
    this.subscriptionId = id;
    this.isRestored = true;
    this.origin = NO_CLIENT;
    this.sql = stored.sql();
    this.channel =
        new EventChannel(stored.lastChange(), true, EventChannel.LAG_BYTES_MAX, bufferedBytes);
    this.number = stored.number();
    this.columns = stored.columns();
    this.lastChange = stored.lastChange();
    this.lastCommittedChange = stored.lastChange();
    this.lastRow = stored.lastRow();
    this.rows = stored.rows();
    this.open = true;
    this.isMidBatch = true; // The node may have stopped within a batch.
    this.accepted.complete(true);
  }

  // Thread-safe members.

  /// Returns the permanent ID, which is also the first [subscription ID][SubscriptionIds].
  UUID id() {
    return id;
  }

  /// Returns the newest subscription ID.
  UUID subscriptionId() {
    return subscriptionId;
  }

  /// Returns whether the query was loaded from disk. Otherwise it has only one subscription ID.
  boolean isRestored() {
    return isRestored;
  }

  /// Returns whether all that is sent under this ID is known to survive a power failure.
  boolean isSynced(UUID subscription) {
    return subscription.equals(syncedId);
  }

  void markSynced(UUID subscription) {
    syncedId = subscription;
  }

  /// Returns the SQL text with its parameters expanded.
  String sql() {
    return sql;
  }

  boolean publishesSortKeys() {
    return sql.startsWith(SORT_KEYS_PREFIX);
  }

  /// Returns whether a stored row has ever moved without a change being published.
  boolean hasUnpublishedMoves() {
    return hasUnpublishedMoves;
  }

  /// Returns the client that created the query.
  StatementOrigin origin() {
    return origin;
  }

  /// Returns whether the initial result is incomplete and no subscriber is waiting for it.
  boolean isAbandoned() {
    return !open && channel.subscriberCount() == 0;
  }

  String hash() {
    return HEX.toHexDigits(SeaHash.of(sql.getBytes(StandardCharsets.UTF_8)));
  }

  EventChannel channel() {
    return channel;
  }

  /// Returns a reply that completes when the query has been accepted or rejected.
  BlockingReply<Boolean> accepted() {
    return accepted;
  }

  LiveInfo info() {
    QueryTemplate current = template;
    Plan plan = current == null ? null : current.plan();
    LiveInfo.Strategy strategy =
        switch (plan) {
          case null -> LiveInfo.Strategy.PENDING;
          case Plan.Keyed _ -> LiveInfo.Strategy.KEYED;
          case Plan.Full _ -> LiveInfo.Strategy.WHOLE;
        };
    return new LiveInfo(
        subscriptionId,
        hash(),
        sql,
        plan == null ? List.of() : List.copyOf(plan.tableProbes().keySet()),
        strategy,
        plan instanceof Plan.Full full ? full.reason() : "",
        rows,
        lastChange,
        channel.subscriberCount(),
        cost / 1e6,
        plan instanceof Plan.Full ? pauseNanos / 1_000_000 : 0);
  }

  /// Returns the query's number in the results database, or 0 if it has none yet.
  long number() {
    return number;
  }

  /// Returns the first line of the query's stream.
  byte[] columns() {
    return columns;
  }

  /// Returns the query's template, or null until it has been planned.
  @Nullable QueryTemplate template() {
    return template;
  }

  long lastChange() {
    return lastChange;
  }

  /// Returns the last change that readers of the results database see.
  long lastCommittedChange() {
    return lastCommittedChange;
  }

  long rows() {
    return rows;
  }

  // Members guarded by the engine's lock.

  /// Returns the subscription IDs, oldest first, each with the change at which it is suspended.
  SequencedMap<UUID, Long> subscriptionIds() {
    return subscriptionIds;
  }

  /// Returns whether this is the latest ID that was issued since the query was created or loaded.
  boolean isIssuedSinceStart(UUID subscription) {
    return subscription.equals(issuedId);
  }

  void markIssued(UUID subscription) {
    issuedId = subscription;
  }

  void addSubscriptionId(UUID newest, long suspendedAt) {
    subscriptionIds.put(newest, suspendedAt);
    subscriptionId = newest;
  }

  /// Returns whether the query must survive a power failure.
  boolean isDurable() {
    return isDurable;
  }

  void markDurable() {
    isDurable = true;
  }

  void admit(long newNumber, byte[] newColumns) {
    number = newNumber;
    columns = newColumns;
  }

  void setPlan(@Nullable QueryTemplate newTemplate, List<SqlValue> literals) {
    template = newTemplate;
    routingValues = literals;
  }

  /// Returns the query's routing values, in the order of the template's parameters.
  List<SqlValue> routingValues() {
    return routingValues;
  }

  long lastRow() {
    return lastRow;
  }

  long nextRow() {
    countRows(1);
    lastRow++;
    return lastRow;
  }

  /// Not atomic, because only the holder of the lock writes the count.
  void countRows(int delta) {
    long before = rows;
    rows = before + delta;
  }

  long nextChange() {
    long next = lastChange + 1;
    lastChange = next;
    return next;
  }

  void markUnpublishedMove() {
    hasUnpublishedMoves = true;
  }

  /// Returns whether the stored result may include only a part of a transaction.
  boolean isMidBatch() {
    return isMidBatch;
  }

  void setMidBatch(boolean value) {
    isMidBatch = value;
  }

  void markCommitted() {
    lastCommittedChange = lastChange;
  }

  /// Returns the estimated disk space of the stored changes.
  long historyBytes() {
    return historyBytes;
  }

  void addHistoryBytes(long delta) {
    historyBytes += delta;
  }

  /// Returns whether the initial result is complete, so that changes are published.
  boolean isOpen() {
    return open;
  }

  void open() {
    open = true;
  }

  /// Returns the number of the current run. Output of other runs is ignored.
  int run() {
    return run;
  }

  /// Returns the last run whose result has been stored completely.
  int completedRun() {
    return completedRun;
  }

  void markRunCompleted() {
    completedRun = run;
  }

  /// Returns why the query ended, if it ended with an error.
  EventStream.Failure failure() {
    return failure;
  }

  void setFailure(EventStream.Failure cause) {
    failure = cause;
  }

  /// Ends the pause after a full re-evaluation early.
  void makeDue(long pastNanos) {
    dueNanos = pastNanos;
  }

  int nextRun() {
    run++;
    return run;
  }

  /// Returns whether a full evaluation is in progress.
  boolean isRunning() {
    return running;
  }

  void setRunning(boolean value) {
    running = value;
  }

  /// Returns whether rows were written that the last run may not have seen.
  boolean isStale() {
    return stale;
  }

  void setStale(boolean value) {
    stale = value;
  }

  /// Returns the earliest time of the next full evaluation.
  long dueNanos() {
    return dueNanos;
  }

  void pause(long nanos, long nowNanos) {
    pauseNanos = nanos;
    dueNanos = nowNanos + nanos;
  }

  long idleSinceNanos() {
    return idleSinceNanos;
  }

  void setIdleSince(long nanos) {
    idleSinceNanos = nanos;
  }

  /// Advances the ID of the first retained change. Changes beyond [LiveConfig#CHANGES_MAX] always
  /// expire. If `byAge` is true, the changes that existed at the previous such call also expire,
  /// except for the last [LiveConfig#CHANGES_MIN].
  ///
  /// @return whether any changes expired
  boolean expireChanges(boolean byAge) {
    long first = lastChange - LiveConfig.CHANGES_MAX + 1;
    if (byAge) {
      first =
          Math.max(
              first, Math.min(lastChangeAtPreviousExpiry, lastChange - LiveConfig.CHANGES_MIN) + 1);
      lastChangeAtPreviousExpiry = lastChange;
    }
    boolean hasExpired = first > firstRetainedChange;
    firstRetainedChange = hasExpired ? first : firstRetainedChange;
    return hasExpired;
  }

  /// Returns the ID of the first retained change.
  long firstRetainedChange() {
    return firstRetainedChange;
  }

  void addCost(long nanos) {
    spentNanos += nanos;
  }

  /// Folds the work of the last `nanos` into the moving average of the cost.
  void updateCost(long nanos) {
    double value = 1e9 * spentNanos / nanos;
    cost = 0.7 * cost + 0.3 * value;
    spentNanos = 0;
  }
}
