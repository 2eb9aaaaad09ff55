package dev.verdigris.bridge;

import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import dev.verdigris.component.Component;
import dev.verdigris.discovery.bridge.BridgeState;
import dev.verdigris.discovery.bridge.GatewayView;
import dev.verdigris.discovery.bridge.Reconciler;
import dev.verdigris.discovery.bridge.Reconciler.Status;
import dev.verdigris.discovery.bridge.Row;
import dev.verdigris.discovery.bridge.RowChange;
import dev.verdigris.discovery.bridge.RowEvent;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Keeps the result of one live query in a table of the other cluster. After any failure it starts
/// again from the two sides' rows, so it stores nothing but the state of its [Breaker].
/// [Reconciler] makes its decisions.
final class Bridge implements Runnable {
  private static final System.Logger LOG = Component.logger(Bridge.class);

  /// The events that may wait for the bridge's thread. A larger transaction waits alone.
  private static final int QUEUED_EVENTS_MAX = 256;

  final Query query;
  volatile Status status = Status.STARTING;
  private final Gateway gateway;
  private volatile Instant since = Instant.now();

  Bridge(Gateway gateway, Query query) {
    this.gateway = gateway;
    this.query = query;
  }

  @Override
  public void run() {
    try {
      while (true) {
        GatewayView view = gateway.view();
        if (view != null) {
          try (var resources = new ShutdownStack()) {
            new Run(view, resources).loop();
          } catch (RuntimeException failure) {
            String reason = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
            report(new Status(BridgeState.FAILING, reason, 0, List.of(), List.of()));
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
    boolean isPaused = last.state() == BridgeState.PAUSED;
    String message = "the bridge " + query.name() + (isPaused ? " is paused: " : " fails: ");
    ProblemCode code = isPaused ? ProblemCode.BRIDGE_PAUSED : ProblemCode.BRIDGE_FAILING;
    var problem = new NodeProblem(code, since, message + last.reason());
    return last.reason().isEmpty() ? Optional.empty() : Optional.of(problem);
  }

  private void report(Status next) {
    if (!next.reason().equals(status.reason()) && !Thread.currentThread().isInterrupted()) {
      Level level = next.reason().isEmpty() ? Level.INFO : Level.WARNING;
      LOG.log(
          level, "bridge name={0} state={1} reason={2}", query.name(), next.state(), next.reason());
      since = Instant.now();
    }
    status = next;
  }

  /// The state between two failures. Confined to the bridge's thread.
  private final class Run implements Reconciler.Sides {
    private final BlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>();
    private final Semaphore inboxRoom = new Semaphore(QUEUED_EVENTS_MAX, true);
    private final Cluster from;
    private final Cluster to;
    private final Statement select;
    private final TargetTable table;
    private final Reconciler reconciler;
    private GatewayView checked;

    Run(GatewayView view, ShutdownStack resources) {
      checked = view;
      gateway.checkSource(query);
      Gateway.Clusters clusters = gateway.clusters();
      from = query.isUp() ? clusters.regional() : clusters.global();
      to = query.isUp() ? clusters.global() : clusters.regional();
      Cycles.checkBeforeStart(query, view, from);
      select =
          query.isExport()
              ? Statement.of(query.sql(), view.self().node())
              : Statement.of(query.sql());
      Subscription rows = resources.add("source", from.subscribe(select));
      List<String> columns = ((LiveEvent.Start) rows.iterator().next()).columns();
      table = new TargetTable(query, view.self().region(), columns, to);
      var breaker = new BreakerRow(clusters.global(), query, view.self().region());
      MemoryAccount memory = resources.add("rows", MemoryPlan.PROCESS.open(MemoryUse.CATALOG));
      reconciler =
          new Reconciler(
              table.layout(), query.limits(), this, gateway.coordinator, breaker, memory);
      follow(resources, clusters.global().subscribe(breaker.prepare()), this::onBreaker);
      follow(
          resources,
          to.subscribe(table.select()),
          events -> {
            boolean wasLoaded = reconciler.isTargetLoaded();
            reconciler.onTarget(events);
            if (!wasLoaded && reconciler.isTargetLoaded()) {
              follow(resources, rows, reconciler::onSource);
            }
          });
    }

    private void follow(
        ShutdownStack resources, Subscription events, Consumer<List<RowEvent>> handler) {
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

    private void read(Iterator<LiveEvent> events, Consumer<List<RowEvent>> handler)
        throws InterruptedException {
      try {
        while (events.hasNext()) {
          LiveEvent event = events.next();
          var batch = new ArrayList<>(convert(event));
          if (event instanceof LiveEvent.Change change) {
            change.restOfBatch().forEach(_ -> batch.addAll(convert(events.next())));
          }
          int permits = Math.clamp(batch.size(), 1, QUEUED_EVENTS_MAX);
          inboxRoom.acquire(permits);
          inbox.add(() -> {
            handler.accept(batch);
            batch.clear();
            inboxRoom.release(permits);
          });
        }
      } catch (RuntimeException failure) {
        inbox.add(() -> {
          throw failure;
        });
      }
    }

    private static List<RowEvent> convert(LiveEvent event) {
      return switch (event) {
        case LiveEvent.Start _ -> List.of();
        case LiveEvent.Complete _ -> List.of(RowEvent.COMPLETE);
        case LiveEvent.Row(long id, var values) ->
            List.of(new RowEvent(RowEvent.Kind.INSERT, id, Row.of(values)));
        case LiveEvent.Change(var kind, long id, var values, _) ->
            List.of(new RowEvent(RowEvent.Kind.valueOf(kind.name()), id, Row.of(values)));
      };
    }

    private void onBreaker(List<RowEvent> events) {
      events.stream().map(RowEvent::row).filter(Row::exists).forEach(reconciler::onBreaker);
    }

    /// Returns when the gateway may no longer write, or the rows must be read again.
    void loop() throws InterruptedException {
      for (long waitMillis = 0; waitMillis >= 0; ) {
        Runnable next = inbox.poll(waitMillis, TimeUnit.MILLISECONDS);
        var events = new ArrayList<Runnable>(next == null ? List.of() : List.of(next));
        inbox.drainTo(events);
        events.forEach(Runnable::run);
        GatewayView view = gateway.view();
        if (view == null || view.term() != checked.term()) {
          return;
        }
        if (!view.all().equals(checked.all())) {
          Cycles.checkWhileRunning(query, view);
        }
        checked = view;
        gateway.checkSource(query);
        int rank = view.rank(query.writes(view.self().region()), query.definition());
        waitMillis =
            switch (reconciler.step(view, rank)) {
              case AT_ONCE -> 0;
              case SOON -> 5;
              case LATER -> 100;
              case RESTART -> -1;
            };
        if (reconciler.status().state() != BridgeState.STARTING) {
          report(reconciler.status());
        }
      }
    }

    @Override
    public long nanoTime() {
      return System.nanoTime();
    }

    @Override
    public boolean isSourceFilled() {
      String sql = "SELECT 1 FROM discovery_exports WHERE node = ? AND service = ''";
      return !query.isExport() || !from.query(new Statement(sql, select.params())).isEmpty();
    }

    @Override
    public void readSource(Consumer<Row> rows) {
      from.query(select, rows);
    }

    @Override
    public String write(List<RowChange> changes) {
      List<Statement> statements =
          changes.stream().map(each -> table.write(each.from(), each.to())).toList();
      return to.transactUnlessRejected(statements, gateway.rowsWritten::add);
    }
  }
}
