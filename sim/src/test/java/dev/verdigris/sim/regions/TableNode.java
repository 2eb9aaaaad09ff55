package dev.verdigris.sim.regions;

import dev.verdigris.discovery.bridge.Row;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node's tables for regions. It models replication: each peer receives whole transactions in
/// order, after a delay, and the row that was written more often wins.
final class TableNode {
  /// A table, and how many of its first columns are the key.
  enum Table {
    EXPORTS(2),
    DETAIL_EXPORTS(3),
    SUMMARIES(2),
    DETAILS(3),
    INTERESTS(2),
    GATEWAYS(1),
    REGIONS(1);

    final int keyColumns;

    Table(int keyColumns) {
      this.keyColumns = keyColumns;
    }

    Row keyOf(Row row) {
      return Row.of(row.values().subList(0, keyColumns));
    }
  }

  /// @param row [Row#ABSENT] for a deletion
  record Write(Table table, Row key, Row row) {
    static Write put(Table table, @Nullable Object... values) {
      Row row = Row.of(Arrays.asList(values));
      return new Write(table, table.keyOf(row), row);
    }

    static Write delete(Table table, Object... key) {
      return new Write(table, Row.of(List.of(key)), Row.ABSENT);
    }
  }

  /// A change of a stored row.
  record Applied(Table table, Row key, Row before, Row after) {}

  private record Version(Write write, long count, String writer) {
    boolean beats(Version other) {
      return count != other.count ? count > other.count : writer.compareTo(other.writer) > 0;
    }
  }

  final String name;
  final String region;
  final List<Consumer<List<Applied>>> listeners = new ArrayList<>();
  boolean isUp = true;

  /// The longest additional delay of what this node receives and reports.
  Duration lag = Duration.ZERO;

  private final RegionSimulation world;
  private final List<TableNode> cluster;
  private final Map<Table, Map<Row, Version>> tables = new EnumMap<>(Table.class);
  private final Map<TableNode, Queue<List<Version>>> inbound = new LinkedHashMap<>();

  TableNode(RegionSimulation world, String name, String region, List<TableNode> cluster) {
    this.world = world;
    this.name = name;
    this.region = region;
    this.cluster = cluster;
    cluster.add(this);
  }

  private Map<Row, Version> table(Table table) {
    return tables.computeIfAbsent(table, _ -> new LinkedHashMap<>());
  }

  Row get(Table table, Row key) {
    Version found = table(table).get(key);
    return found == null ? Row.ABSENT : found.write.row;
  }

  /// Returns the rows whose first values are `prefix`.
  Stream<Row> rows(Table table, Object... prefix) {
    List<Object> start = List.of(prefix);
    return table(table).values().stream()
        .map(each -> each.write.row)
        .filter(row -> row.exists() && row.values().subList(0, prefix.length).equals(start));
  }

  /// Returns whether a reachable peer has transactions that this node is missing.
  boolean isBehind() {
    return inbound.entrySet().stream()
        .anyMatch(each -> !each.getValue().isEmpty() && world.connects(each.getKey(), this));
  }

  void commit(List<Write> writes) {
    var versions = new ArrayList<Version>();
    for (Write each : writes) {
      Version old = table(each.table).get(each.key);
      if (!get(each.table, each.key).equals(each.row)) {
        versions.add(new Version(each, old == null ? 1 : old.count + 1, name));
      }
    }
    if (!versions.isEmpty()) {
      merge(versions);
      cluster.stream()
          .filter(peer -> !peer.equals(this))
          .forEach(peer -> peer.receive(this, versions));
    }
  }

  private void receive(TableNode from, List<Version> versions) {
    Queue<List<Version>> queue = inbound.computeIfAbsent(from, _ -> new ArrayDeque<>());
    queue.add(versions);
    if (queue.size() == 1) {
      world.after(
          delay().plusMillis(from.region.equals(region) ? 1 : 50), () -> deliver(from, queue));
    }
  }

  private void deliver(TableNode from, Queue<List<Version>> queue) {
    if (!isUp || !world.connects(from, this)) {
      world.after(Duration.ofSeconds(1), () -> deliver(from, queue));
      return;
    }
    while (!queue.isEmpty()) {
      merge(queue.remove());
    }
  }

  Duration delay() {
    return world.upTo(lag);
  }

  private void merge(List<Version> versions) {
    var applied = new ArrayList<Applied>();
    for (Version each : versions) {
      Write write = each.write;
      Version old = table(write.table).get(write.key);
      if (old == null || each.beats(old)) {
        applied.add(new Applied(write.table, write.key, get(write.table, write.key), write.row));
        table(write.table).put(write.key, each);
      }
    }
    applied.removeIf(each -> each.before.equals(each.after));
    List.copyOf(listeners).forEach(each -> each.accept(applied));
  }
}
