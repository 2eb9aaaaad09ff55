package dev.verdigris.discovery.bridge;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Coordinates this gateway with the others through `bridge_gateways`, without a leader and without
/// periodic writes. Each poll of both clusters publishes a [GatewayView].
///
/// A poll reads a [GatewayRoster], makes one [GatewayTransition], stores the new state in both
/// clusters, and then does the work of that state. [Rounds] tell the bridges when their sources are
/// current.
public final class Coordinator {
  /// A view expires after this time, as when this process was frozen.
  private static final long VIEW_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// @param regions the rows of `bridge_regions`
  public record Status(GatewayState state, String reason, List<Row> regions) {}

  /// What the gateway's two nodes report, at the start of a poll.
  ///
  /// @param regionalNodes the live nodes, including the gateway's own, like `globalNodes`
  /// @param isBehind whether either node is missing versions that are likely to arrive soon
  /// @param live the other live members of the global cluster by actor, with their round-trip times
  public record Observation(
      long nanos,
      long unixMillis,
      String regionalActor,
      long regionalNodes,
      long globalNodes,
      boolean isBehind,
      Map<String, List<Duration>> live,
      BridgeDescriptions bridges) {}

  private final String id;
  private final String name;
  private final String region;
  private final Rounds rounds;
  private volatile @Nullable GatewayView view;
  private long term;

  /// The row of the last poll; null while the gateway is [waiting][GatewayState#WAITING].
  private @Nullable GatewayRow self;

  /// The round in which this gateway published its current numbers of nodes.
  private long countedRound;

  /// @param id the gateway's actor in the global cluster
  public Coordinator(String id, String name, String region, long nowNanos) {
    this.id = id;
    this.name = name;
    this.region = region;
    this.rounds = new Rounds(nowNanos);
  }

  /// Returns null unless this gateway may write. Thread-safe.
  public @Nullable GatewayView view(long nowNanos) {
    GatewayView last = view;
    return last != null && nowNanos - last.createdNanos() < VIEW_NANOS ? last : null;
  }

  /// Returns whether a round that began after `nanos` is complete, or else asks for one. Thread-safe.
  boolean confirmSince(long nanos, long nowNanos) {
    return rounds.confirmSince(nanos, nowNanos);
  }

  /// Stops the bridges until the next poll.
  public void withdraw() {
    view = null;
    self = null;
  }

  public Status poll(Observation seen, GatewayTables regional, GatewayTables global) {
    var roster =
        new GatewayRoster(
            id,
            regional.gateways(),
            global.gateways(),
            seen.live().keySet(),
            rounds.updateOverdue(seen.nanos()));
    GatewayRow before = describe(seen, roster);
    if (haveNodeCountsChanged(before)) {
      countedRound = unusedRound(before, roster, seen);
    }
    GatewayTransition transition = GatewayTransition.from(before, roster, countedRound);
    GatewayRow current = enter(transition.to(), before, roster, seen);
    store(current, roster, regional, global);
    if (!seen.isBehind() && roster.isAnswered(rounds.latest())) {
      rounds.complete();
    }

    List<GatewayRow> all = roster.globalRowsWith(current);
    updateView(current, roster, all, seen.nanos());
    List<Row> regions = regional.regions();
    if (maintainsRegions(current, roster)) {
      Freshness.write(regional, regions, current, all, seen.live(), seen.unixMillis());
    }
    for (GatewayRow obsolete : roster.obsoleteRows(name)) {
      global.deleteGateway(obsolete.id());
      regional.deleteGateway(obsolete.id());
    }
    return new Status(current.state(), transition.reason(), regions);
  }

  /// Returns this gateway's row, with its previous state and round. After a start or a failed poll,
  /// those come from the global cluster.
  private GatewayRow describe(Observation seen, GatewayRoster roster) {
    GatewayRow last = self == null ? roster.ownGlobalRow() : self;
    long newest = roster.globalRows().stream().mapToLong(GatewayRow::created).max().orElse(0);
    long created =
        last != null && last.region().equals(region)
            ? last.created()
            : Math.max(seen.unixMillis(), newest + 1);
    return new GatewayRow(
        id,
        name,
        region,
        seen.regionalActor(),
        last == null ? GatewayState.WAITING : last.state(),
        seen.bridges(),
        seen.regionalNodes(),
        seen.globalNodes(),
        created,
        last == null ? 0 : last.round());
  }

  private boolean haveNodeCountsChanged(GatewayRow row) {
    return self == null
        || self.regionalNodes() != row.regionalNodes()
        || self.globalNodes() != row.globalNodes();
  }

  private static long unusedRound(GatewayRow row, GatewayRoster roster, Observation seen) {
    return Math.max(Math.max(roster.highestRound(), row.round()) + 1, seen.unixMillis());
  }

  /// Returns this gateway's new row. The row starts a round if it has changed or a bridge has
  /// requested one, and otherwise answers the siblings' rounds.
  private GatewayRow enter(
      GatewayState state, GatewayRow before, GatewayRoster roster, Observation seen) {
    boolean hasChanged = !before.with(state, before.round()).equals(self);
    long round = Math.max(roster.highestRound(), before.round());
    if (rounds.takeRequest() || hasChanged) {
      round = unusedRound(before, roster, seen);
      rounds.start(round, seen.nanos());
    }
    GatewayRow current = before.with(state, round);
    self = current;
    return current;
  }

  private void store(
      GatewayRow current, GatewayRoster roster, GatewayTables regional, GatewayTables global) {
    if (!current.equals(roster.ownRegionalRow())) {
      regional.put(current);
    }
    GatewayRow stored = roster.ownGlobalRow();
    if (!current.equals(stored)) {
      global.put(current);
    }
    if (stored != null && !stored.region().equals(region)) { // the region has been renamed
      global.deleteRetiredRegions();
    }
  }

  /// Lets the bridges write if this gateway is active. After a time without a view, they may have
  /// missed changes, so a new term begins.
  private void updateView(
      GatewayRow current, GatewayRoster roster, List<GatewayRow> all, long nowNanos) {
    if (view(nowNanos) == null) {
      term++;
    }
    view =
        current.isActive()
            ? new GatewayView(term, nowNanos, current, earlierThan(current, roster), all)
            : null;
  }

  /// Returns whether this gateway writes `bridge_regions`: the oldest active one does, and if there
  /// is none, those on standby.
  private static boolean maintainsRegions(GatewayRow current, GatewayRoster roster) {
    return switch (current.state()) {
      case ACTIVE -> earlierThan(current, roster).isEmpty();
      case STANDBY -> roster.activeSiblings().isEmpty();
      case WAITING, CONFLICT, STOPPED, DOWN, UNKNOWN -> false;
    };
  }

  private static List<GatewayRow> earlierThan(GatewayRow current, GatewayRoster roster) {
    return roster.activeSiblings().stream().filter(each -> each.isOlderThan(current)).toList();
  }
}
