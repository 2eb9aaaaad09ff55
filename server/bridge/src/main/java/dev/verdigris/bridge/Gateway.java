package dev.verdigris.bridge;

import static dev.verdigris.bridge.GatewayRow.OLDEST_FIRST;

import dev.verdigris.bridge.BridgeConfig.Api;
import dev.verdigris.client.Statement;
import dev.verdigris.component.Component;
import dev.verdigris.jsontree.JsonTree;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.swim.MemberView;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Coordinates this gateway with the others through `bridge_gateways`, without a leader and without
/// periodic writes. Its thread polls both clusters and publishes a [View].
///
/// A gateway starts a *round* by raising the number in its row, and its *siblings*, the other
/// gateways of its region, answer by raising theirs. An answer that arrives through both clusters
/// shows that this gateway's nodes have what the sibling's had at that time.
final class Gateway implements Runnable {
  private static final System.Logger LOG = Component.logger(Gateway.class);
  private static final long POLL_MILLIS = 500;

  /// A sibling that is down in the global cluster counts as dead if it does not answer in this time.
  private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// A view expires after this time, as when this process was frozen.
  private static final long VIEW_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// @param state as in `bridge_gateways`
  /// @param regions the rows of `bridge_regions`
  record Status(String state, String reason, List<Row> regions) {}

  final BridgeConfig config;
  final List<Bridge> bridges;
  final LongAdder rowsWritten = new LongAdder();
  volatile Status status = new Status("waiting", "", List.of());
  volatile Instant since = Instant.now();
  private final NodeContext node;
  private final AtomicBoolean isRoundWanted = new AtomicBoolean();
  private volatile @Nullable View view;
  private volatile long askedNanos = System.nanoTime();
  private volatile long confirmedNanos = askedNanos;
  private @Nullable GatewayRow self;
  private long term;

  /// The last round that this gateway started, the last whose answers are overdue, and the one in
  /// which it published its current numbers of nodes.
  private long asked;

  private long overdue;
  private long counted;

  Gateway(NodeContext node, BridgeConfig config) {
    this.node = node;
    this.config = config;
    this.bridges = config.queries().stream().map(query -> new Bridge(this, query)).toList();
  }

  /// Returns null unless this gateway may write. Thread-safe.
  @Nullable View view() {
    View last = view;
    return last != null && System.nanoTime() - last.createdNanos() < VIEW_NANOS ? last : null;
  }

  /// Returns whether a round that began after `nanos` is complete, or else asks for one. Thread-safe.
  boolean confirmSince(long nanos) {
    if (askedNanos - nanos < 0 && System.nanoTime() - nanos > 0) {
      isRoundWanted.set(true);
    }
    return confirmedNanos - nanos >= 0;
  }

  @Override
  public void run() {
    try {
      while (true) {
        try {
          // Each attempt reads the CA files again, because they change when a CA is rotated.
          var global = new Cluster(Objects.requireNonNull(config.global()));
          var regional = new Cluster(Objects.requireNonNull(config.regional()));
          while (true) {
            poll(regional, global);
            Thread.sleep(POLL_MILLIS);
          }
        } catch (IOException | RuntimeException failure) {
          if (!Thread.currentThread().isInterrupted()) {
            withdraw("waiting", String.valueOf(failure.getMessage()));
          }
          Thread.sleep(POLL_MILLIS);
        }
      }
    } catch (InterruptedException _) {
      withdraw("stopped", "");
    }
  }

  /// Tells the siblings not to wait for this gateway.
  private void withdraw(String state, String reason) {
    view = null;
    self = null;
    report(new Status(state, reason, status.regions));
    String sql = "UPDATE bridge_gateways SET state = ?1, round = round + 1";
    sql += " WHERE id = ?2 AND state NOT IN (?1, 'conflict')";
    for (Api api : Arrays.asList(config.global(), config.regional())) {
      try {
        new Cluster(Objects.requireNonNull(api)).execute(sql, state, node.actor().toString());
      } catch (IOException | RuntimeException _) {
        // The siblings read both clusters, and stop waiting for a gateway that is down.
      }
    }
  }

  private void report(Status next) {
    if (!next.state.equals(status.state) || !next.reason.equals(status.reason)) {
      Level level = next.reason.isEmpty() ? Level.INFO : Level.WARNING;
      LOG.log(level, "gateway state={0} reason={1}", next.state, next.reason);
      since = Instant.now();
    }
    status = next;
  }

  private void poll(Cluster regional, Cluster global) throws IOException, InterruptedException {
    Cluster.Health inRegion = regional.probe();
    Cluster.Health inGlobal = global.probe();
    long now = System.nanoTime();
    Map<String, GatewayRow> local = GatewayRow.readAll(regional);
    Map<String, GatewayRow> all = GatewayRow.readAll(global);
    Map<String, MemberView> live = new HashMap<>();
    node.members().stream()
        .filter(member -> member.liveness().isActive())
        .forEach(member -> live.put(member.identity().actor().toString(), member));
    GatewayRow me = describe(regional, all, inRegion.nodes(), inGlobal.nodes());
    if (live.containsKey(me.node()) || me.node().equals(me.id())) {
      throw new IllegalStateException("bridge.regional.url is a node of the global cluster");
    }
    regional.sendHeartbeat();
    overdue = now - askedNanos > ANSWER_NANOS ? asked : overdue;
    List<GatewayRow> siblings =
        local.values().stream()
            .map(
                row ->
                    all.getOrDefault(row.id(), row).round() > row.round()
                        ? all.getOrDefault(row.id(), row)
                        : row)
            .filter(row -> !row.id().equals(me.id()))
            .filter(row -> live.containsKey(row.id()) || row.round() >= overdue)
            .sorted(OLDEST_FIRST)
            .toList();
    long next = local.values().stream().mapToLong(GatewayRow::round).max().orElse(0);
    next = Math.max(next, siblings.stream().mapToLong(GatewayRow::round).max().orElse(0));
    long raised = Math.max(Math.max(next, me.round()) + 1, System.currentTimeMillis());
    GatewayRow last = self;
    if (last == null
        || last.regionalNodes() != me.regionalNodes()
        || last.globalNodes() != me.globalNodes()) {
      counted = raised;
    }
    String conflict = conflict(me, local, all.values(), siblings);
    String standby = standby(me, local.size(), all.size(), siblings);
    String state = !conflict.isEmpty() ? "conflict" : standby.isEmpty() ? "active" : "standby";
    if (isRoundWanted.getAndSet(false) || !me.with(state, me.round()).equals(last)) {
      asked = next = raised;
      askedNanos = now;
    }
    GatewayRow current = me.with(state, Math.max(next, me.round()));
    self = current;
    if (!current.equals(local.get(me.id()))) {
      current.write(regional);
    }
    if (!current.equals(all.put(me.id(), current))) {
      current.write(global);
    }
    List<GatewayRow> active = siblings.stream().filter(GatewayRow::isActive).toList();
    if (!inRegion.isBehind()
        && !inGlobal.isBehind()
        && active.stream().allMatch(row -> hasAnswered(local, row) && hasAnswered(all, row))) {
      confirmedNanos = askedNanos;
    }
    List<GatewayRow> earlier =
        active.stream().filter(row -> OLDEST_FIRST.compare(row, me) < 0).toList();
    term += view() == null ? 1 : 0;
    view =
        current.isActive()
            ? new View(term, now, regional, global, current, earlier, all.values())
            : null;
    List<Row> regions = Freshness.read(regional);
    if (!current.isRejected() && (current.isActive() ? earlier : active).isEmpty()) {
      Freshness.write(regional, regions, current, all.values(), live);
    }
    for (GatewayRow row : local.values()) { // removed gateways, and this one's earlier actors
      boolean isDead =
          !live.containsKey(row.id()) && row.round() < overdue && !row.id().equals(me.id());
      if (isDead && (!all.containsKey(row.id()) || row.name().equals(me.name()))) {
        global.execute("DELETE FROM bridge_gateways WHERE id = ?", row.id());
        regional.execute("DELETE FROM bridge_gateways WHERE id = ?", row.id());
      }
    }
    report(new Status(state, conflict.isEmpty() ? standby : conflict, regions));
  }

  private boolean hasAnswered(Map<String, GatewayRow> rows, GatewayRow sibling) {
    GatewayRow row = rows.get(sibling.id());
    return row != null && row.round() >= asked;
  }

  /// Returns this gateway's row, with its previous state and round.
  private GatewayRow describe(
      Cluster regional, Map<String, GatewayRow> all, long regionalNodes, long globalNodes) {
    String id = node.actor().toString();
    String region = config.region();
    String actor =
        regional.query(Statement.of("SELECT lower(hex(crsql_site_id()))")).getFirst().text(0);
    var described = new TreeMap<String, Object>();
    bridges.forEach(
        each -> described.put(each.query.name(), View.describe(each.query, region, each.status)));
    GatewayRow last = self == null ? all.get(id) : self;
    long newest = all.values().stream().mapToLong(GatewayRow::created).max().orElse(0);
    long created =
        last != null && last.region().equals(region)
            ? last.created()
            : Math.max(System.currentTimeMillis(), newest + 1);
    String json = JsonTree.toText(described);
    String state = last == null ? "" : last.state();
    long round = last == null ? 0 : last.round();
    return new GatewayRow(
        id, config.name(), region, actor, state, json, regionalNodes, globalNodes, created, round);
  }

  /// A name belongs to the cluster of the oldest gateway that has used it, and a cluster has one name.
  private static String conflict(
      GatewayRow me,
      Map<String, GatewayRow> local,
      Collection<GatewayRow> all,
      List<GatewayRow> siblings) {
    return Stream.concat(
            all.stream()
                .filter(row -> row.region().equals(me.region()) && !row.isRejected())
                .min(OLDEST_FIRST)
                .stream()
                .filter(row -> !local.containsKey(row.id())),
            siblings.stream().filter(row -> row.isActive() && !row.region().equals(me.region())))
        .filter(row -> me.isRejected() || OLDEST_FIRST.compare(row, me) < 0)
        .map(
            row ->
                "the gateway %s of %s cluster has the region name %s; change bridge.region, or remove it"
                    .formatted(
                        row.name(), local.containsKey(row.id()) ? "this" : "another", row.region()))
        .findFirst()
        .orElse("");
  }

  /// A gateway on the small side of a partition has stale data, and its writes would merge late.
  private String standby(GatewayRow me, int inRegion, int inAll, List<GatewayRow> siblings) {
    if (me.regionalNodes() == 1 && me.globalNodes() == 1 && inRegion > 1 && inAll > inRegion) {
      return "it reaches no other node in either cluster";
    }
    return siblings.stream()
        .filter(row -> row.round() >= counted && (row.isActive() || row.state().equals("standby")))
        .filter(
            row ->
                row.regionalNodes() >= 2 * me.regionalNodes()
                    || row.globalNodes() >= 2 * me.globalNodes())
        .map(row -> "the gateway " + row.name() + " reaches at least twice as many nodes")
        .findFirst()
        .orElse("");
  }
}
