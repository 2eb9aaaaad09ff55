package dev.verdigris.discovery.bridge;

import static dev.verdigris.discovery.bridge.GatewayRow.BY_ROUND;
import static dev.verdigris.discovery.bridge.GatewayRow.OLDEST_FIRST;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Coordinates this gateway with the others through `bridge_gateways`, without a leader and without
/// periodic writes. Each poll of both clusters publishes a [GatewayView].
///
/// A gateway starts a *round* by raising the number in its row, and its *siblings*, the other
/// gateways of its region, answer by raising theirs. An answer that arrives through both clusters
/// shows that this gateway's nodes have what the sibling's had at that time.
public final class Coordinator {
  /// A sibling that is down in the global cluster counts as dead if it does not answer in this time.
  private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// A view expires after this time, as when this process was frozen.
  private static final long VIEW_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// @param state as in `bridge_gateways`
  /// @param regions the rows of `bridge_regions`
  public record Status(String state, String reason, List<Row> regions) {}

  /// What the gateway's two nodes report, at the start of a poll.
  ///
  /// @param regionalNodes the live nodes, including the gateway's own, like `globalNodes`
  /// @param isBehind whether either node is missing versions that are likely to arrive soon
  /// @param live the other live members of the global cluster by actor, with their round-trip times
  /// @param bridges see [GatewayRow]
  public record Observation(
      long nanos,
      long unixMillis,
      String regionalActor,
      long regionalNodes,
      long globalNodes,
      boolean isBehind,
      Map<String, List<Duration>> live,
      String bridges) {}

  private final String id;
  private final String name;
  private final String region;
  private final AtomicBoolean isRoundWanted = new AtomicBoolean();
  private volatile @Nullable GatewayView view;
  private volatile long askedNanos;
  private volatile long confirmedNanos;
  private @Nullable GatewayRow self;
  private long term;

  /// The last round that this gateway started, the last whose answers are overdue, and the one in
  /// which it published its current numbers of nodes.
  private long asked;

  private long overdue;
  private long counted;

  /// @param id the gateway's actor in the global cluster
  public Coordinator(String id, String name, String region, long nowNanos) {
    this.id = id;
    this.name = name;
    this.region = region;
    this.askedNanos = nowNanos;
    this.confirmedNanos = nowNanos;
  }

  /// Returns null unless this gateway may write. Thread-safe.
  public @Nullable GatewayView view(long nowNanos) {
    GatewayView last = view;
    return last != null && nowNanos - last.createdNanos() < VIEW_NANOS ? last : null;
  }

  /// Returns whether a round that began after `nanos` is complete, or else asks for one. Thread-safe.
  boolean confirmSince(long nanos, long nowNanos) {
    if (askedNanos - nanos < 0 && nowNanos - nanos > 0) {
      isRoundWanted.set(true);
    }
    return confirmedNanos - nanos >= 0;
  }

  /// Stops the bridges until the next poll.
  public void withdraw() {
    view = null;
    self = null;
  }

  public Status poll(Observation seen, GatewayTables regional, GatewayTables global) {
    long now = seen.nanos();
    Map<String, List<Duration>> live = seen.live();
    Map<String, GatewayRow> local = regional.gateways();
    Map<String, GatewayRow> all = global.gateways();
    GatewayRow me = describe(seen, all);
    overdue = now - askedNanos > ANSWER_NANOS ? asked : overdue;
    List<GatewayRow> siblings =
        local.values().stream()
            .map(row -> Collections.max(List.of(row, all.getOrDefault(row.id(), row)), BY_ROUND))
            .filter(row -> !row.id().equals(me.id()))
            .filter(row -> live.containsKey(row.id()) || row.round() >= overdue)
            .sorted(OLDEST_FIRST)
            .toList();
    long next = local.values().stream().mapToLong(GatewayRow::round).max().orElse(0);
    next = Math.max(next, siblings.stream().mapToLong(GatewayRow::round).max().orElse(0));
    long raised = Math.max(Math.max(next, me.round()) + 1, seen.unixMillis());
    GatewayRow last = self;
    if (last == null
        || last.regionalNodes() != me.regionalNodes()
        || last.globalNodes() != me.globalNodes()) {
      counted = raised;
    }
    String conflict = conflict(me, local, all, siblings);
    String standby = standby(me, local.size(), all.size(), siblings);
    String state = !conflict.isEmpty() ? "conflict" : standby.isEmpty() ? "active" : "standby";
    if (isRoundWanted.getAndSet(false) || !me.with(state, me.round()).equals(last)) {
      asked = next = raised;
      askedNanos = now;
    }
    GatewayRow current = me.with(state, Math.max(next, me.round()));
    self = current;
    if (!current.equals(local.get(me.id()))) {
      regional.put(current);
    }
    GatewayRow stored = all.put(me.id(), current);
    if (!current.equals(stored)) {
      global.put(current);
    }
    if (stored != null && !stored.region().equals(region)) { // the region has been renamed
      global.deleteRetiredRegions();
    }
    List<GatewayRow> active = siblings.stream().filter(GatewayRow::isActive).toList();
    if (!seen.isBehind()
        && active.stream().allMatch(row -> hasAnswered(local, row) && hasAnswered(all, row))) {
      confirmedNanos = askedNanos;
    }
    List<GatewayRow> earlier =
        active.stream().filter(row -> OLDEST_FIRST.compare(row, me) < 0).toList();
    term += view(now) == null ? 1 : 0;
    List<GatewayRow> rows = List.copyOf(all.values());
    view = current.isActive() ? new GatewayView(term, now, current, earlier, rows) : null;
    List<Row> regions = regional.regions();
    if (!current.isRejected() && (current.isActive() ? earlier : active).isEmpty()) {
      Freshness.write(regional, regions, current, rows, live, seen.unixMillis());
    }
    for (GatewayRow row : local.values()) { // removed gateways, and this one's earlier actors
      boolean isDead =
          !live.containsKey(row.id()) && row.round() < overdue && !row.id().equals(me.id());
      if (isDead && (!all.containsKey(row.id()) || row.name().equals(me.name()))) {
        global.deleteGateway(row.id());
        regional.deleteGateway(row.id());
      }
    }
    return new Status(state, conflict.isEmpty() ? standby : conflict, regions);
  }

  private boolean hasAnswered(Map<String, GatewayRow> rows, GatewayRow sibling) {
    GatewayRow row = rows.get(sibling.id());
    return row != null && row.round() >= asked;
  }

  /// Returns this gateway's row, with its previous state and round.
  private GatewayRow describe(Observation seen, Map<String, GatewayRow> all) {
    GatewayRow last = self == null ? all.get(id) : self;
    long newest = all.values().stream().mapToLong(GatewayRow::created).max().orElse(0);
    long created =
        last != null && last.region().equals(region)
            ? last.created()
            : Math.max(seen.unixMillis(), newest + 1);
    String state = last == null ? "" : last.state();
    long round = last == null ? 0 : last.round();
    return new GatewayRow(
        id,
        name,
        region,
        seen.regionalActor(),
        state,
        seen.bridges(),
        seen.regionalNodes(),
        seen.globalNodes(),
        created,
        round);
  }

  /// A name belongs to the cluster of the oldest gateway that has used it, and a cluster has one name.
  private static String conflict(
      GatewayRow me,
      Map<String, GatewayRow> local,
      Map<String, GatewayRow> all,
      List<GatewayRow> siblings) {
    return Stream.concat(
            all.values().stream()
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
