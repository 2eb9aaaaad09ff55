package dev.verdigris.live;

import dev.verdigris.hash.SeaHash;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.model.SqlValue;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// One query that is followed, as it is known in memory.
///
/// What is not said to be for any thread belongs to the live thread.
final class LiveQuery {
  private static final HexFormat HEX = HexFormat.of();

  private final UUID id;
  private final String sql;
  private final Channel channel;
  private final BlockingReply<Boolean> accepted = new BlockingReply<>();
  private volatile long number;
  private volatile byte[] columns = new byte[0];
  private volatile @Nullable QueryTemplate shape;
  private volatile long lastChange;
  private volatile long rows;
  private volatile long pauseNanos;
  private volatile double cost;

  private List<SqlValue> routes = List.of();
  private long lastRow;
  private boolean open;
  private int run;
  private boolean running;
  private boolean stale;
  private long dueNanos;
  private long idleSinceNanos;
  private long keptFrom = 1;
  private long lastSeen;
  private long spentNanos;

  /// One that nobody has followed before.
  LiveQuery(UUID id, String sql, long nowNanos, BufferedBytes untaken) {
    this.id = id;
    this.sql = sql;
    this.channel = new Channel(0, false, Channel.LAG_BYTES_MAX, untaken);
    this.idleSinceNanos = nowNanos;
  }

  /// One that is found at the start.
  LiveQuery(Results.Found found, BufferedBytes untaken) {
    this.id = found.id();
    this.sql = found.sql();
    this.channel = new Channel(found.lastChange(), true, Channel.LAG_BYTES_MAX, untaken);
    this.number = found.number();
    this.columns = found.columns();
    this.lastChange = found.lastChange();
    this.lastRow = found.lastRow();
    this.rows = found.rows();
    this.open = true;
    this.accepted.complete(true);
  }

  // For any thread.

  UUID id() {
    return id;
  }

  /// With its parameters filled in.
  String sql() {
    return sql;
  }

  String hash() {
    return HEX.toHexDigits(SeaHash.of(sql.getBytes(StandardCharsets.UTF_8)));
  }

  Channel channel() {
    return channel;
  }

  /// Answered when it is clear whether it can be followed.
  BlockingReply<Boolean> accepted() {
    return accepted;
  }

  LiveInfo info() {
    QueryTemplate known = shape;
    Plan plan = known == null ? null : known.plan();
    LiveInfo.Strategy strategy =
        switch (plan) {
          case null -> LiveInfo.Strategy.PENDING;
          case Plan.Keyed _ -> LiveInfo.Strategy.KEYED;
          case Plan.Whole _ -> LiveInfo.Strategy.WHOLE;
        };
    return new LiveInfo(
        id,
        hash(),
        sql,
        plan == null ? List.of() : List.copyOf(plan.touched().keySet()),
        strategy,
        plan instanceof Plan.Whole whole ? whole.reason() : "",
        rows,
        lastChange,
        channel.followers(),
        cost / 1e6,
        plan instanceof Plan.Whole ? pauseNanos / 1_000_000 : 0);
  }

  /// Its number in the results; 0 before it has one.
  long number() {
    return number;
  }

  /// The first line of its stream.
  byte[] columns() {
    return columns;
  }

  /// Null until it is known how its changes are found.
  @Nullable QueryTemplate shape() {
    return shape;
  }

  long lastChange() {
    return lastChange;
  }

  long rows() {
    return rows;
  }

  long pauseNanos() {
    return pauseNanos;
  }

  /// Nanoseconds of work per second.
  double cost() {
    return cost;
  }

  // The live thread's.

  void admit(long givenNumber, byte[] givenColumns) {
    number = givenNumber;
    columns = givenColumns;
  }

  void plan(@Nullable QueryTemplate found, List<SqlValue> literals) {
    shape = found;
    routes = literals;
  }

  /// Its literals, in the order in which its shape has them.
  List<SqlValue> routes() {
    return routes;
  }

  long lastRow() {
    return lastRow;
  }

  long nextRow() {
    countRows(1);
    lastRow++;
    return lastRow;
  }

  /// Only this thread counts; others look.
  void countRows(int more) {
    long before = rows;
    rows = before + more;
  }

  long nextChange() {
    long next = lastChange + 1;
    lastChange = next;
    return next;
  }

  /// Whether its first result is whole, so that changes are told.
  boolean isOpen() {
    return open;
  }

  void open() {
    open = true;
  }

  /// The number of the run that counts; what others hand over is void.
  int run() {
    return run;
  }

  int nextRun() {
    run++;
    return run;
  }

  /// Whether all of it is being run.
  boolean isRunning() {
    return running;
  }

  void running(boolean now) {
    running = now;
  }

  /// Whether something was touched that its last run may not have seen.
  boolean isStale() {
    return stale;
  }

  void stale(boolean now) {
    stale = now;
  }

  /// When it may be run again.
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

  void idleSince(long nanos) {
    idleSinceNanos = nanos;
  }

  /// Decides which changes go: more than [LiveConfig#CHANGES_MAX] in any case, and those that
  /// were there when this was last asked with `old`, but for the last
  /// [LiveConfig#CHANGES_KEPT].
  ///
  /// @return whether there are any
  boolean ageChanges(boolean old) {
    long first = lastChange - LiveConfig.CHANGES_MAX + 1;
    if (old) {
      first = Math.max(first, Math.min(lastSeen, lastChange - LiveConfig.CHANGES_KEPT) + 1);
      lastSeen = lastChange;
    }
    boolean some = first > keptFrom;
    keptFrom = some ? first : keptFrom;
    return some;
  }

  /// The first change that stays.
  long keptFrom() {
    return keptFrom;
  }

  void spend(long nanos) {
    spentNanos += nanos;
  }

  /// Takes the work of the last `nanos` into its cost.
  void measure(long nanos) {
    double now = 1e9 * spentNanos / nanos;
    cost = 0.7 * cost + 0.3 * now;
    spentNanos = 0;
  }
}
