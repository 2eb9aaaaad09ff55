package dev.verdigris.discovery.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// One gateway without siblings copies rows of 4 kB, in 8 MiB of memory and without a breaker.
class ReconcilerTest implements Reconciler.Sides, GatewayTables, Breaker.SharedRow {
  private final MemoryAccount memory = MemoryPlan.PROCESS.open(MemoryUse.CATALOG, 8 << 20);
  private final Coordinator coordinator = new Coordinator("g", "g", "eu", 0);
  private final Map<String, GatewayRow> gateways = new HashMap<>();
  private final List<List<RowChange>> transactions = new ArrayList<>();
  private long nanos;
  private final Reconciler reconciler =
      new Reconciler(
          new RowLayout(
              List.of("id", "labels", "state"), List.of(0), List.of(2), List.of("", "", "")),
          new BridgeLimits(
              100, BridgeLimits.ANY_ADDITION, 10, Duration.ofMinutes(10), 10_000, 1_000),
          this,
          coordinator,
          this,
          memory);

  @AfterEach
  void close() {
    memory.close();
  }

  private static List<RowEvent> events(RowEvent.Kind kind, long from, long to, String state) {
    return LongStream.range(from, to)
        .mapToObj(id -> new RowEvent(kind, id, Row.of(List.of(id, "x".repeat(4000), state))))
        .toList();
  }

  /// Starts with 1,000 equal rows on both sides, and a breaker in the given state.
  private void start(String breaker) {
    reconciler.onBreaker(Row.of(List.of(breaker, "a reason", "", 0L, 0L)));
    for (var events :
        List.of(events(RowEvent.Kind.INSERT, 0, 1000, "up"), List.of(RowEvent.COMPLETE))) {
      reconciler.onTarget(events);
      reconciler.onSource(events);
    }
    run();
  }

  private List<RowChange> run() {
    for (int i = 0; i < 40; i++) {
      nanos += 100_000_000;
      coordinator.poll(
          new Coordinator.Observation(
              nanos, 1, "n", 1, 1, false, Map.of(), BridgeDescriptions.NONE),
          this,
          this);
      reconciler.step(Objects.requireNonNull(coordinator.view(nanos)), 0);
    }
    return transactions.stream().flatMap(List::stream).toList();
  }

  @Test
  void writesAMassChangeOfHealthFirstAndInBoundedTransactions() {
    start("flowing");
    reconciler.onSource(events(RowEvent.Kind.INSERT, 1000, 1010, "up"));
    reconciler.onSource(events(RowEvent.Kind.UPDATE, 0, 1000, "down"));

    List<RowChange> written = run();

    assertThat(written).hasSize(1010);
    assertThat(transactions).allMatch(each -> each.size() <= 70);
    assertThat(written.subList(0, 1000))
        .allSatisfy(
            each -> assertThat(each.to().values().get(1)).isSameAs(each.from().values().get(1)));
  }

  @Test
  void holdsBackOnlyAdditionsWhenTheRowsExceedTheMemory() {
    start("paused");
    reconciler.onSource(events(RowEvent.Kind.INSERT, 1000, 3000, "up"));
    reconciler.onSource(events(RowEvent.Kind.DELETE, 0, 1, "up"));

    assertThat(run()).map(RowChange::to).containsExactly(Row.ABSENT);
    assertThat(reconciler.status().reason()).contains("does not fit in memory");
    assertThat(memory.bytes()).isBetween(7L << 20, 9L << 20);
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public boolean isSourceFilled() {
    return true;
  }

  @Override
  public void readSource(Consumer<Row> rows) {
    throw new AssertionError("no key is contested");
  }

  @Override
  public String write(List<RowChange> changes) {
    transactions.add(changes);
    return "";
  }

  @Override
  public Map<String, GatewayRow> gateways() {
    return new HashMap<>(gateways);
  }

  @Override
  public void put(GatewayRow gateway) {
    gateways.put(gateway.id(), gateway);
  }

  @Override
  public void deleteGateway(String id) {}

  @Override
  public void deleteRetiredRegions() {}

  @Override
  public List<Row> regions() {
    return List.of();
  }

  @Override
  public void putRegion(String region, String status, boolean keepsSince, @Nullable Long rtt) {}

  @Override
  public void deleteRegion(String region) {}

  @Override
  public void pause(String reason) {
    throw new AssertionError(reason);
  }

  @Override
  public void followRelease(long released) {}

  @Override
  public void resume(List<Row> discarded, String from) {}
}
