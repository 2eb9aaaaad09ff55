package dev.verdigris.discovery.bridge;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Decides what one bridge writes, from the events of its source, its target and its breaker. It
/// stores nothing: after any failure, a new one starts from the two sides' rows.
public final class Reconciler {
  /// The two clusters. The methods may throw, which ends this reconciler.
  public interface Sides {
    long nanoTime();

    /// Returns whether the source has its rows, and is not still being filled for the first time.
    boolean isSourceFilled();

    /// Runs the query once.
    void readSource(Consumer<Row> rows);

    /// Commits one transaction, in which a change has no effect unless its row is still `from`.
    ///
    /// @return why the target rejects one of the rows; empty if it has committed
    String write(List<RowChange> changes);
  }

  /// @param state the breaker's, or `failing` if the bridge is not running
  /// @param reason why changes are held back or rows cannot be copied; otherwise empty
  /// @param held the changes that the breaker holds back, or that an operator has discarded
  /// @param columns the names of the values in their rows
  public record Status(
      BridgeState state, String reason, int rows, List<RowChange> held, List<String> columns) {
    public static final Status STARTING =
        new Status(BridgeState.STARTING, "", 0, List.of(), List.of());
  }

  /// When to call [#step] again if no event arrives.
  public enum Next {
    AT_ONCE,
    SOON,
    LATER,
    /// Never: the rows must be read again by a new reconciler.
    RESTART
  }

  /// A gateway waits this long for each earlier one, so that usually only one of them writes.
  private static final long STAGGER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /// How long the other side may take to show a value before the key needs a repair.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A row that the target has rejected is written again after this time.
  private static final long REJECTED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int ATTEMPTS_MAX = 3;
  private static final int BATCH_ROWS_MAX = 200;
  private static final int BATCH_CHARS_MAX = 512 << 10;

  private final Map<Row, Difference> differences = new LinkedHashMap<>();
  private final RowLayout layout;
  private final BridgeLimits limits;
  private final Sides sides;
  private final Coordinator gateway;
  private final Breaker.SharedRow breakerRow;
  private final Breaker breaker;
  private final MemoryAccount memory;
  private final LiveResult source;
  private final LiveResult target;
  private final long startNanos;
  private long refillNanos;
  private double budget;
  private Status status = Status.STARTING;

  /// The regions that have a gateway.
  private Set<String> regions = Set.of();

  /// Whether the source has been known to be current since the start.
  private boolean isCurrent;

  /// Whether the target has a row that the source has skipped.
  private boolean needsRestart;

  /// @param memory limits the rows of both sides; the caller closes it
  public Reconciler(
      RowLayout layout,
      BridgeLimits limits,
      Sides sides,
      Coordinator gateway,
      Breaker.SharedRow breakerRow,
      MemoryAccount memory) {
    this.layout = layout;
    this.limits = limits;
    this.sides = sides;
    this.gateway = gateway;
    this.breakerRow = breakerRow;
    this.breaker = new Breaker(limits, breakerRow);
    this.memory = memory;
    this.target = new LiveResult(layout, _ -> true, this::sourceRow);
    this.source = new LiveResult(layout, this::hasRoom, target::get);
    this.startNanos = sides.nanoTime();
    this.refillNanos = startNanos;
  }

  public Status status() {
    return status;
  }

  /// Returns whether [#onSource] may be called. The target comes first, because the source keeps
  /// the rows that the target has even when it is full.
  public boolean isTargetLoaded() {
    return target.isComplete();
  }

  private Row sourceRow(Row key) {
    return source.get(key);
  }

  private boolean hasRoom(Row key) {
    return target.get(key).exists() || (source.size() < limits.rows() && account(0));
  }

  /// The sides share equal values, so they count as one, plus half for the rows that differ.
  ///
  /// @return whether the memory suffices, even for `moreBytes` in the source
  private boolean account(long moreBytes) {
    memory.set(Math.max(source.bytes(), target.bytes()) * 3 / 2);
    return memory.availableBytes() > moreBytes * 3 / 2;
  }

  /// @param row see [Breaker#onShared]
  public void onBreaker(Row row) {
    breaker.onShared(row, sides.nanoTime());
  }

  /// @param events whole transactions
  public void onSource(List<RowEvent> events) {
    for (Row key : source.apply(events).keySet()) {
      if (isCurrent) {
        difference(key).onSource(source.get(key));
        settle(key);
      }
    }
  }

  /// @throws IllegalStateException if the target's rows alone exceed the memory by far
  public void onTarget(List<RowEvent> events) {
    long now = sides.nanoTime();
    boolean isLoaded = target.isComplete();
    for (var change : target.apply(events).entrySet()) {
      Row key = change.getKey();
      if (isLoaded
          && change.getValue().exists() != target.get(key).exists()
          && !isRetired(change.getValue())) {
        breaker.onTarget(key, target.get(key).exists(), now);
      }
      if (isLoaded) {
        difference(key).onTarget(target.get(key), now);
        settle(key);
      }
    }
    if (!account(-MemoryPlan.PROCESS.limitBytes(MemoryUse.CATALOG) / 4)) {
      throw new IllegalStateException(
          "the target's rows do not fit in memory; raise " + MemoryPlan.SETTING);
    }
  }

  /// Returns whether a row names a region without gateways. Its deletion does not count.
  private boolean isRetired(Row row) {
    int column = layout.columns().indexOf("region");
    return row.exists() && column >= 0 && !regions.isEmpty() && !regions.contains(row.text(column));
  }

  private Difference difference(Row key) {
    return differences.computeIfAbsent(key, _ -> new Difference(sides.nanoTime()));
  }

  private boolean isEqual(Row key) {
    return source.get(key).equals(target.get(key)) && source.isUsable(key);
  }

  private void settle(Row key) {
    if (isEqual(key) && !difference(key).isContested && !difference(key).isWritten) {
      differences.remove(key);
    }
  }

  /// Writes one batch of what is due.
  ///
  /// @param rank see [GatewayView#rank]
  public Next step(GatewayView view, int rank) {
    regions = view.regions();
    boolean fitsAgain =
        account(source.skippedBytes()) && source.size() + source.skipped() <= limits.rows();
    if (needsRestart || (source.skipped() > 0 && fitsAgain)) {
      return Next.RESTART;
    }
    boolean isReady =
        source.isComplete() && target.isComplete() && breaker.state() != BridgeState.STARTING;
    return isReady && confirm(rank == 0) ? write(rank) : Next.LATER;
  }

  /// Ends the contest for the keys whose source is known to be current. Only the first gateway
  /// then overwrites the target, so that gateways that disagree do not take turns.
  ///
  /// @return whether the bridge may write
  private boolean confirm(boolean isFirst) {
    long now = sides.nanoTime();
    if (!isCurrent) {
      if (!gateway.confirmSince(startNanos + GRACE_NANOS, now) || !sides.isSourceFilled()) {
        return false;
      }
      isCurrent = true;
      Stream.concat(source.keys().stream(), target.keys().stream())
          .filter(key -> !isEqual(key) && !differences.containsKey(key))
          .forEach(key -> difference(key).contest(target.get(key), startNanos));
    }
    var agrees = new LinkedHashMap<Row, Boolean>();
    differences.forEach((key, each) -> {
      if (each.isContested
          && (isFirst || isEqual(key))
          && gateway.confirmSince(each.sinceNanos + GRACE_NANOS, now)) {
        agrees.put(key, !source.get(key).exists());
      }
    });
    if (!agrees.isEmpty()) { // a live query can be seconds behind its node
      sides.readSource(read -> {
        Row row = layout.normalize(read);
        agrees.computeIfPresent(layout.keyOf(row), (key, _) -> row.equals(source.get(key)));
      });
    }
    agrees.forEach((key, isSame) -> {
      if (isSame || !source.isUsable(key)) {
        difference(key).confirm(source.get(key));
        settle(key);
      } else {
        difference(key).contest(target.get(key), sides.nanoTime());
        needsRestart |= source.skipped() > 0 && !source.get(key).exists();
      }
    });
    return true;
  }

  private Next write(int rank) {
    long now = sides.nanoTime();
    var pending = new ArrayList<RowChange>();
    var discarded = new ArrayList<RowChange>();
    String problem = collect(pending, discarded, now);
    List<Row> adds = RowChange.keys(pending, change -> !change.from().exists());
    List<Row> deletes =
        RowChange.keys(pending, change -> !change.to().exists() && !isRetired(change.from()));
    String hold = breaker.check(adds, deletes, target.size(), now);
    boolean isFull = source.skipped() > 0;
    if (isFull) {
      problem =
          source.size() + source.skipped() > limits.rows()
              ? "the result has more rows than max_rows, so none is added"
              : "the result does not fit in memory, so no row is added; raise "
                  + MemoryPlan.SETTING;
    }
    double rate = (double) limits.rowsPerSecond();
    budget = Math.min(rate, budget + (now - refillNanos) / 1e9 * rate);
    refillNanos = now;
    var health = new ArrayList<RowChange>();
    var others = new ArrayList<RowChange>();
    var held = new ArrayList<>(discarded);
    boolean isWaiting = false;
    boolean trips = false;
    for (RowChange change : pending) {
      Difference each = difference(change.key());
      boolean isHealth = layout.changesHealth(change.from(), change.to());
      if (!isHealth
          && (!hold.isEmpty() || (isFull && (limits.hasBreaker() || !change.from().exists())))) {
        held.add(change);
        trips |= !hold.isEmpty() && !change.isUpdate() && !each.isContested;
      } else if (!each.isContested && !each.isWritten) {
        boolean isRejected = !each.rejection.isEmpty();
        if (now - each.sinceNanos >= rank * STAGGER_NANOS + (isRejected ? REJECTED_NANOS : 0)) {
          (isHealth && !isRejected ? health : others).add(change);
        } else {
          isWaiting |= !isRejected;
        }
      }
    }
    List<RowChange> batch = batch(health, others);
    send(batch);
    if (trips && breaker.state() == BridgeState.FLOWING) {
      breakerRow.pause(hold);
    } else if (rank == 0 && !isFull) {
      pending.addAll(discarded);
      breaker.maintain(RowChange.keys(pending, change -> !change.isUpdate()), now);
    }
    String reason = breaker.reason().isEmpty() ? problem : breaker.reason();
    status = new Status(breaker.state(), reason, target.size(), held, layout.columns());
    if (batch.size() < health.size()) {
      return Next.AT_ONCE;
    }
    return isWaiting || batch.size() < health.size() + others.size() ? Next.SOON : Next.LATER;
  }

  /// Lists the changes that would make the target equal to the source.
  ///
  /// @return why a row cannot be copied, or an empty string
  private String collect(List<RowChange> pending, List<RowChange> discarded, long now) {
    String problem = "";
    for (var entry : differences.entrySet()) {
      Row key = entry.getKey();
      var change = new RowChange(key, target.get(key), source.get(key));
      Difference each = entry.getValue();
      if (each.isWritten && now - each.sinceNanos > 5 * GRACE_NANOS) {
        each.contest(change.from(), now);
      }
      if (!source.isUsable(key)) {
        problem = "the key " + key + " " + source.defectOf(key);
      } else if (each.attempts >= ATTEMPTS_MAX && !each.isWritten && !isEqual(key)) {
        problem = "the target changes the row " + key + "; check its types and writers";
      } else if (!change.from().equals(change.to())) {
        (!change.isUpdate() && breaker.isDiscarded(key) ? discarded : pending).add(change);
        if (!each.rejection.isEmpty()) {
          problem = "the target rejects the row " + key + ": " + each.rejection;
        }
      }
    }
    return problem;
  }

  /// Returns the changes of one transaction. Those of health come first, and have no rate limit.
  private List<RowChange> batch(List<RowChange> health, List<RowChange> others) {
    var batch = new ArrayList<RowChange>();
    int chars = 0;
    int countMax = Math.min(BATCH_ROWS_MAX, health.size() + Math.min(others.size(), (int) budget));
    for (int i = 0; i < countMax && chars < BATCH_CHARS_MAX; i++) {
      RowChange change = i < health.size() ? health.get(i) : others.get(i - health.size());
      budget -= i < health.size() ? 0 : 1;
      chars += change.from().chars() + change.to().chars();
      batch.add(change);
    }
    return batch;
  }

  /// Halves a rejected transaction until only the rejected rows are left out.
  private void send(List<RowChange> changes) {
    String rejection = changes.isEmpty() ? "" : sides.write(changes);
    if (!rejection.isEmpty() && changes.size() > 1) {
      send(changes.subList(0, changes.size() / 2));
      send(changes.subList(changes.size() / 2, changes.size()));
      return;
    }
    for (RowChange change : changes) {
      Difference each = difference(change.key());
      each.rejection = rejection;
      each.isWritten = rejection.isEmpty();
      each.attempts += each.isWritten ? 1 : 0;
      each.sinceNanos = sides.nanoTime();
    }
  }
}
