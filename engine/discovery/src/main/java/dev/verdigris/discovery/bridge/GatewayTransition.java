package dev.verdigris.discovery.bridge;

import java.util.ArrayList;
import java.util.Optional;

/// The state that a successful poll leads to.
///
/// @param reason why the gateway copies nothing; empty if it is active
record GatewayTransition(GatewayState to, String reason) {
  /// Applies the first rule that matches.
  ///
  /// @param self this gateway's current facts, with its previous state
  /// @param countedRound the round in which it published its current numbers of nodes
  static GatewayTransition from(GatewayRow self, GatewayRoster roster, long countedRound) {
    Optional<GatewayRow> rival = rivalForName(self, roster);
    if (rival.isPresent()) {
      return new GatewayTransition(GatewayState.CONFLICT, describeRival(rival.get(), roster));
    }
    // A gateway on the small side of a partition has stale data, and its writes would merge late.
    if (isIsolated(self, roster)) {
      return new GatewayTransition(
          GatewayState.STANDBY, "it reaches no other node in either cluster");
    }
    for (GatewayRow sibling : roster.siblings()) {
      if (sibling.round() >= countedRound && reachesTwiceAsMany(sibling, self)) {
        return new GatewayTransition(
            GatewayState.STANDBY,
            "the gateway " + sibling.name() + " reaches at least twice as many nodes");
      }
    }
    return new GatewayTransition(GatewayState.ACTIVE, "");
  }

  /// A name belongs to the cluster of the oldest gateway that has used it, and a cluster has one name.
  /// A gateway enters the conflict for an older rival, and stays in it for a rival of any age.
  private static Optional<GatewayRow> rivalForName(GatewayRow self, GatewayRoster roster) {
    var rivals = new ArrayList<GatewayRow>();
    roster.globalRows().stream()
        .filter(row -> row.region().equals(self.region()) && !row.isRejected())
        .min(GatewayRow.OLDEST_FIRST)
        .filter(owner -> !roster.isInThisCluster(owner))
        .ifPresent(rivals::add);
    for (GatewayRow sibling : roster.activeSiblings()) {
      if (!sibling.region().equals(self.region())) {
        rivals.add(sibling);
      }
    }
    return rivals.stream()
        .filter(rival -> self.state() == GatewayState.CONFLICT || rival.isOlderThan(self))
        .findFirst();
  }

  private static String describeRival(GatewayRow rival, GatewayRoster roster) {
    return "the gateway %s of %s cluster has the region name %s; change bridge.region, or remove it"
        .formatted(
            rival.name(), roster.isInThisCluster(rival) ? "this" : "another", rival.region());
  }

  /// Returns whether this gateway reaches no node, although its region has another gateway and there
  /// is another region.
  private static boolean isIsolated(GatewayRow self, GatewayRoster roster) {
    int inRegion = roster.regionalRows().size();
    return self.regionalNodes() == 1
        && self.globalNodes() == 1
        && inRegion > 1
        && roster.globalRows().size() > inRegion;
  }

  private static boolean reachesTwiceAsMany(GatewayRow sibling, GatewayRow self) {
    return switch (sibling.state()) {
      case ACTIVE, STANDBY ->
          sibling.regionalNodes() >= 2 * self.regionalNodes()
              || sibling.globalNodes() >= 2 * self.globalNodes();
      case WAITING, CONFLICT, STOPPED, DOWN, UNKNOWN -> false;
    };
  }
}
