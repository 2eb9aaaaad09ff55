package dev.verdigris.bridge;

import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import dev.verdigris.component.Component;
import dev.verdigris.node.health.NodeProblem;
import dev.verdigris.node.health.ProblemCode;
import dev.verdigris.node.lifecycle.ShutdownStack;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Keeps the result of one live query in a table of the other cluster. After any failure it starts
/// again from the two sides' rows, so it stores nothing but the state of its [Breaker].
final class Bridge implements Runnable {
  private static final System.Logger LOG = Component.logger(Bridge.class);

  /// A gateway waits this long for each earlier one, so that usually only one of them writes.
  private static final long STAGGER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /// How long the other side may take to show a value before the key needs a repair.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int ATTEMPTS_MAX = 3;

  /// The rows of a transaction, apart from changes of health, which would otherwise wait behind it.
  private static final int BATCH_ROWS_MAX = 200;

  /// A row that the bridge would write.
  record Change(Row key, Row from, Row to) {
    boolean isUpdate() {
      return from.exists() && to.exists();
    }
  }

  /// @param state the breaker's, or `failing` if the bridge is not running
  /// @param reason why changes are held back or rows cannot be copied; otherwise empty
  /// @param held the changes that the breaker holds back, or that an operator has discarded
  /// @param columns the names of the values in their rows
  record Status(String state, String reason, int rows, List<Change> held, List<String> columns) {}

  final Query query;
  final Breaker breaker;
  volatile Status status = new Status("starting", "", 0, List.of(), List.of());
  private final Gateway gateway;
  private volatile Instant since = Instant.now();

  Bridge(Gateway gateway, Query query) {
    this.gateway = gateway;
    this.query = query;
    this.breaker = new Breaker(query, gateway.config.region());
  }

  @Override
  public void run() {
    try {
      while (true) {
        View view = gateway.view();
        if (view != null) {
          try (var resources = new ShutdownStack()) {
            new Run(view, resources).loop();
          } catch (RuntimeException failure) {
            String reason = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
            report(new Status("failing", reason, 0, List.of(), List.of()));
          }
        }
        Thread.sleep(view == null ? 100 : 1_000);
      }
    } catch (InterruptedException _) {
      // The gateway is stopping.
    }
  }

  Optional<NodeProblem> problem() {
    Status last = status;
    boolean isPaused = last.state.equals("paused");
    String message = "the bridge " + query.name() + (isPaused ? " is paused: " : " fails: ");
    ProblemCode code = isPaused ? ProblemCode.BRIDGE_PAUSED : ProblemCode.BRIDGE_FAILING;
    var problem = new NodeProblem(code, since, message + last.reason);
    return last.reason.isEmpty() ? Optional.empty() : Optional.of(problem);
  }

  private void report(Status next) {
    if (!next.reason.equals(status.reason) && !Thread.currentThread().isInterrupted()) {
      Level level = next.reason.isEmpty() ? Level.INFO : Level.WARNING;
      LOG.log(level, "bridge name={0} state={1} reason={2}", query.name(), next.state, next.reason);
      since = Instant.now();
    }
    status = next;
  }

  /// The state between two failures. Confined to the bridge's thread.
  private final class Run {
    private final BlockingQueue<Runnable> inbox = new ArrayBlockingQueue<>(1_024);
    private final Map<Row, Difference> differences = new LinkedHashMap<>();
    private final View first;
    private final Cluster from;
    private final Cluster to;
    private final Statement select;
    private final TargetTable table;
    private final LiveResult source;
    private final LiveResult target;
    private final long startNanos = System.nanoTime();
    private long refillNanos = startNanos;
    private double budget;

    /// Whether the source has been known to be current since the start.
    private boolean isCurrent;

    Run(View view, ShutdownStack resources) {
      first = view;
      from = query.isUp() ? view.regional() : view.global();
      to = query.isUp() ? view.global() : view.regional();
      view.checkCycles(query);
      boolean isExport = query.name().equals(BridgeConfig.EXPORT);
      select = isExport ? Statement.of(query.sql(), view.self().node()) : Statement.of(query.sql());
      Subscription rows = resources.add("source", from.subscribe(select));
      List<String> columns = ((LiveEvent.Start) rows.iterator().next()).columns();
      table = new TargetTable(query, view.self().region(), columns, to);
      target = new LiveResult(table, _ -> true);
      source = new LiveResult(table, this::hasRoom);
      follow(resources, to.subscribe(table.select()), this::onTarget);
      follow(resources, rows, this::onSource);
      follow(resources, view.global().subscribe(breaker.prepare(view.global())), this::onBreaker);
    }

    private boolean hasRoom(Row key) {
      return source.size() < query.limits().rows() || target.get(key).exists();
    }

    private void follow(
        ShutdownStack resources, Subscription events, Consumer<List<LiveEvent>> handler) {
      resources.add("subscription", events);
      Runnable reader =
          () -> {
            try {
              read(events.iterator(), handler);
            } catch (InterruptedException _) {
              // The run has ended.
            }
          };
      resources.add("reader", Thread.startVirtualThread(reader)::interrupt);
    }

    private void read(Iterator<LiveEvent> events, Consumer<List<LiveEvent>> handler)
        throws InterruptedException {
      try {
        while (events.hasNext()) {
          var batch = new ArrayList<>(List.of(events.next()));
          if (batch.getFirst() instanceof LiveEvent.Change change) {
            change.restOfBatch().forEach(_ -> batch.add(events.next()));
          }
          inbox.put(() -> handler.accept(batch));
        }
      } catch (RuntimeException failure) {
        inbox.put(
            () -> {
              throw failure;
            });
      }
    }

    private void onBreaker(List<LiveEvent> events) {
      for (LiveEvent event : events) {
        if (event instanceof LiveEvent.Row row) {
          breaker.onShared(Row.of(row.values()), System.nanoTime());
        } else if (event instanceof LiveEvent.Change change) {
          breaker.onShared(Row.of(change.values()), System.nanoTime());
        }
      }
    }

    private void onSource(List<LiveEvent> events) {
      for (Row key : source.apply(events).keySet()) {
        if (isCurrent) {
          difference(key).onSource(source.get(key));
          settle(key);
        }
      }
    }

    private void onTarget(List<LiveEvent> events) {
      long now = System.nanoTime();
      boolean isLoaded = target.isComplete();
      for (var change : target.apply(events).entrySet()) {
        Row key = change.getKey();
        if (isLoaded && change.getValue().exists() != target.get(key).exists()) {
          breaker.onTarget(key, target.get(key).exists(), now);
        }
        if (isLoaded) {
          difference(key).onTarget(target.get(key), now);
          settle(key);
        }
      }
    }

    private Difference difference(Row key) {
      return differences.computeIfAbsent(key, _ -> new Difference(System.nanoTime()));
    }

    private boolean isEqual(Row key) {
      return source.get(key).equals(target.get(key)) && source.isUsable(key);
    }

    private void settle(Row key) {
      if (isEqual(key) && !difference(key).isContested && !difference(key).isWritten) {
        differences.remove(key);
      }
    }

    /// Returns when the gateway may no longer write, or the rows must be read again.
    void loop() throws InterruptedException {
      for (long waitMillis = 0; ; ) {
        Runnable next = inbox.poll(waitMillis, TimeUnit.MILLISECONDS);
        var events = new ArrayList<Runnable>(next == null ? List.of() : List.of(next));
        inbox.drainTo(events);
        events.forEach(Runnable::run);
        View view = gateway.view();
        boolean isLoaded = source.isComplete() && target.isComplete();
        boolean fitsAgain = source.size() + source.skipped() <= query.limits().rows();
        if (view == null || view.term() != first.term() || (source.skipped() > 0 && fitsAgain)) {
          return;
        }
        int rank = view.rank(query);
        boolean isReady = isLoaded && !breaker.state().equals("starting");
        waitMillis = isReady && confirm(rank == 0) && write(view, rank) ? 5 : 100;
      }
    }

    /// Ends the contest for the keys whose source is known to be current. Only the first gateway
    /// then overwrites the target, so that gateways that disagree do not take turns.
    ///
    /// @return whether the bridge may write
    private boolean confirm(boolean isFirst) {
      if (!isCurrent) {
        if (!gateway.confirmSince(startNanos + GRACE_NANOS) || !isExportComplete()) {
          return false;
        }
        isCurrent = true;
        Stream.concat(source.keys().stream(), target.keys().stream())
            .filter(key -> !isEqual(key) && !differences.containsKey(key))
            .forEach(key -> difference(key).contest(target.get(key), startNanos));
      }
      var confirmed = new HashMap<Row, Row>();
      differences.forEach(
          (key, each) -> {
            if (each.isContested
                && (isFirst || isEqual(key))
                && gateway.confirmSince(each.sinceNanos + GRACE_NANOS)) {
              confirmed.put(key, Row.ABSENT);
            }
          });
      if (!confirmed.isEmpty()) { // a live query can be seconds behind its node
        from.query(select, row -> confirmed.replace(table.keyOf(table.normalize(row)), row));
      }
      confirmed.forEach(
          (key, row) -> {
            if (table.normalize(row).equals(source.get(key))
                || !source.isUsable(key)
                || source.skipped() > 0) {
              difference(key).confirm(source.get(key));
              settle(key);
            } else {
              difference(key).contest(target.get(key), System.nanoTime());
            }
          });
      return true;
    }

    private boolean isExportComplete() {
      String sql = "SELECT 1 FROM discovery_exports WHERE node = ? AND service = ''";
      return !query.name().equals(BridgeConfig.EXPORT)
          || !from.query(new Statement(sql, select.params())).isEmpty();
    }

    /// Writes what is due, and returns whether more will be due soon.
    private boolean write(View view, int rank) {
      long now = System.nanoTime();
      String problem = "";
      var pending = new ArrayList<Change>();
      var discarded = new ArrayList<Change>();
      for (var entry : differences.entrySet()) {
        var change =
            new Change(entry.getKey(), target.get(entry.getKey()), source.get(entry.getKey()));
        Difference each = entry.getValue();
        if (each.isWritten && now - each.sinceNanos > 5 * GRACE_NANOS) {
          each.contest(change.from, now);
        }
        if (!source.isUsable(change.key)) {
          problem = "the key " + change.key + " " + source.defectOf(change.key);
        } else if (each.attempts >= ATTEMPTS_MAX && !each.isWritten && !isEqual(change.key)) {
          problem = "the target changes the row " + change.key + "; check its types and writers";
        } else if (!change.from.equals(change.to)) {
          (!change.isUpdate() && breaker.isDiscarded(change.key) ? discarded : pending).add(change);
        }
      }
      List<Row> adds = keys(pending, change -> !change.from.exists());
      List<Row> deletes = keys(pending, change -> !change.to.exists());
      String hold = breaker.check(adds, deletes, target.size(), now);
      if (source.skipped() > 0) {
        problem = "the result has more rows than max_rows; only changes of health are copied";
      }
      boolean isHeld = !hold.isEmpty() || source.skipped() > 0;
      double rate = (double) query.limits().rowsPerSecond();
      budget = Math.min(rate, budget + (now - refillNanos) / 1e9 * rate);
      refillNanos = now;
      var due = new ArrayList<Change>();
      var held = new ArrayList<>(discarded);
      boolean isWaiting = false;
      boolean trips = false;
      for (Change change : pending) {
        Difference each = difference(change.key);
        boolean isHealth = table.changesHealth(change.from, change.to);
        if (isHeld && !isHealth) {
          held.add(change);
          trips |= !hold.isEmpty() && !change.isUpdate() && !each.isContested;
        } else if (!each.isContested && !each.isWritten) {
          boolean isDue =
              now - each.sinceNanos >= rank * STAGGER_NANOS
                  && (isHealth || (budget >= 1 && due.size() < BATCH_ROWS_MAX));
          isWaiting |= !isDue;
          if (isDue) {
            due.add(change);
            budget -= isHealth ? 0 : 1;
          }
        }
      }
      send(due);
      if (trips && breaker.state().equals("flowing")) {
        breaker.pause(view.global(), hold);
      } else if (rank == 0 && source.skipped() == 0) {
        pending.addAll(discarded);
        breaker.maintain(view.global(), keys(pending, change -> !change.isUpdate()), now);
      }
      String reason = breaker.reason().isEmpty() ? problem : breaker.reason();
      report(new Status(breaker.state(), reason, target.size(), held, table.columns()));
      return isWaiting;
    }

    private void send(List<Change> changes) {
      if (!changes.isEmpty()) {
        List<Long> counts =
            to.transact(changes.stream().map(each -> table.write(each.from, each.to)).toList());
        gateway.rowsWritten.add(counts.stream().mapToLong(Long::longValue).sum());
      }
      for (Change change : changes) {
        Difference each = difference(change.key);
        each.isWritten = true;
        each.attempts++;
        each.sinceNanos = System.nanoTime();
      }
    }
  }

  static List<Row> keys(List<Change> changes, Predicate<Change> filter) {
    return changes.stream().filter(filter).map(Change::key).toList();
  }
}
