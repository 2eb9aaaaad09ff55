package dev.verdigris.sim.regions;

import dev.verdigris.discovery.bridge.Breaker;
import dev.verdigris.discovery.bridge.BridgeLimits;
import dev.verdigris.discovery.bridge.Coordinator;
import dev.verdigris.discovery.bridge.GatewayView;
import dev.verdigris.discovery.bridge.Reconciler;
import dev.verdigris.discovery.bridge.Row;
import dev.verdigris.discovery.bridge.RowChange;
import dev.verdigris.discovery.bridge.RowEvent;
import dev.verdigris.discovery.bridge.RowLayout;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.sim.regions.TableNode.Table;
import dev.verdigris.sim.regions.TableNode.Write;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of a bridge of service discovery: a [Reconciler] between two lagging live queries.
final class SimBridge implements Reconciler.Sides, Breaker.SharedRow {
  private static final BridgeLimits LIMITS =
      new BridgeLimits(100, BridgeLimits.ANY_ADDITION, 10, Duration.ofMinutes(10), 10_000, 1_000);

  /// The rows of a table that a bridge reads or writes.
  ///
  /// @param owner the value of the first column, which the bridge does not copy; null for all rows
  record Side(TableNode node, Table table, @Nullable String owner) {
    Row project(Row row) {
      if (owner == null || !row.exists()) {
        return row;
      }
      boolean isMarker = table == Table.EXPORTS && row.text(1).isEmpty();
      return row.text(0).equals(owner) && !isMarker
          ? Row.of(row.values().subList(1, row.values().size()))
          : Row.ABSENT;
    }

    Row widen(Row row) {
      var values = new ArrayList<>(row.values());
      if (owner != null && row.exists()) {
        values.addFirst(owner);
      }
      return Row.of(values);
    }

    Stream<Row> rows() {
      return node.rows(table).map(this::project).filter(Row::exists);
    }
  }

  private final RegionSimulation world;
  private final Side source;
  private final Side target;
  private final Coordinator coordinator;
  private final Reconciler reconciler;
  private final List<Runnable> onClose = new ArrayList<>();
  private final long term;
  private int rank;
  private boolean isClosed;

  SimBridge(RegionSimulation world, Side source, Side target, Coordinator coordinator, long term) {
    this.world = world;
    this.source = source;
    this.target = target;
    this.coordinator = coordinator;
    this.term = term;
    int keys = target.table.keyColumns - (target.owner == null ? 0 : 1);
    List<String> columns = IntStream.range(0, keys + 2).mapToObj(i -> "c" + i).toList();
    var layout =
        new RowLayout(
            columns,
            IntStream.range(0, keys).boxed().toList(),
            List.of(target.table == Table.DETAILS ? keys + 1 : keys),
            Collections.nCopies(keys + 2, "TEXT"));
    MemoryAccount memory = MemoryPlan.PROCESS.open(MemoryUse.CATALOG);
    memory.close(); // A run must not depend on what else this process holds.
    reconciler = new Reconciler(layout, LIMITS, this, coordinator, this, memory);
    reconciler.onBreaker(Row.of(List.of("flowing", "", "", 0L, 0L)));
    follow(target, reconciler::onTarget);
    follow(source, reconciler::onSource);
  }

  private void follow(Side side, Consumer<List<RowEvent>> handler) {
    var ids = new HashMap<Row, Long>();
    BiFunction<Row, Row, RowEvent> event =
        (before, after) -> {
          Row row = after.exists() ? after : before;
          long id = ids.computeIfAbsent(side.table.keyOf(side.widen(row)), _ -> (long) ids.size());
          RowEvent.Kind change = after.exists() ? RowEvent.Kind.UPDATE : RowEvent.Kind.DELETE;
          return new RowEvent(before.exists() ? change : RowEvent.Kind.INSERT, id, row);
        };
    handler.accept(side.rows().map(row -> event.apply(Row.ABSENT, row)).toList());
    handler.accept(List.of(RowEvent.COMPLETE));
    var queue = new ArrayDeque<List<RowEvent>>();
    Consumer<List<TableNode.Applied>> listener =
        changes -> {
          List<RowEvent> events =
              changes.stream()
                  .filter(each -> each.table() == side.table)
                  .filter(each -> !side.project(each.before()).equals(side.project(each.after())))
                  .map(each -> event.apply(side.project(each.before()), side.project(each.after())))
                  .toList();
          if (!events.isEmpty()) {
            queue.add(events);
            world.after(
                side.node.delay(),
                () -> {
                  handler.accept(queue.remove());
                  step();
                });
          }
        };
    side.node.listeners.add(listener);
    onClose.add(() -> side.node.listeners.remove(listener));
  }

  /// @return false if this run has ended
  boolean poll(int newRank) {
    rank = newRank;
    step();
    return !isClosed;
  }

  private void step() {
    GatewayView view = coordinator.view(nanoTime());
    if (isClosed || view == null || view.term() != term) {
      close();
      return;
    }
    switch (reconciler.step(view, rank)) {
      case AT_ONCE, SOON -> world.after(Duration.ofMillis(20), this::step);
      case LATER -> {}
      case RESTART -> close();
    }
  }

  void close() {
    isClosed = true;
    onClose.forEach(Runnable::run);
  }

  @Override
  public long nanoTime() {
    return world.nanos();
  }

  @Override
  public boolean isSourceFilled() {
    return source.owner == null
        || source.node.rows(Table.EXPORTS, source.owner, "").findAny().isPresent();
  }

  @Override
  public void readSource(Consumer<Row> rows) {
    source.rows().forEach(rows);
  }

  @Override
  public String write(List<RowChange> changes) {
    target.node.commit(
        changes.stream()
            .filter(each ->
                target
                    .node
                    .get(target.table, target.widen(each.key()))
                    .equals(target.widen(each.from())))
            .map(each -> new Write(target.table, target.widen(each.key()), target.widen(each.to())))
            .toList());
    return "";
  }

  @Override
  public void pause(String reason) {
    throw new IllegalStateException("a bridge of service discovery paused: " + reason);
  }

  @Override
  public void followRelease(long released) {
    throw new IllegalStateException("a bridge followed a release that never happened");
  }

  @Override
  public void resume(List<Row> discarded, String from) {
    throw new IllegalStateException("a flowing bridge resumed");
  }
}
