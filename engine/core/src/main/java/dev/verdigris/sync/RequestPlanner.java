package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Decides which of the missing versions each outgoing session requests, and in which order. Not
/// thread-safe.
///
/// A session requests its peer's [backlog][SyncMessage.Backlog] last. Its plan is fixed, so a small
/// change that is missed later needs another session. One writer's backlog therefore leaves a session
/// and a peer free, unless there is only one.
final class RequestPlanner {
  /// The weight of a partial version in a request, measured in whole versions.
  private static final int PART_WEIGHT = 16;

  private final SyncConfig config;
  private final Collection<ClientSession> open;
  private final Collection<ClientSession> draining;
  private final ArrivingVersions arriving = new ArrivingVersions();

  /// @param open a view of the open sessions
  /// @param draining a view of the closed sessions whose changesets have not all been applied
  RequestPlanner(
      SyncConfig config, Collection<ClientSession> open, Collection<ClientSession> draining) {
    this.config = config;
    this.open = open;
    this.draining = draining;
  }

  void onBulkPushed(Changeset.Full chunk, Moment now) {
    arriving.onPushed(chunk, now);
  }

  /// Plans the requests of a session whose peer has `needs`.
  ///
  /// @param mayPostpone whether versions may be left to a later session
  /// @param peers how many other members are up
  void plan(ClientSession session, List<Need> needs, boolean mayPostpone, int peers, Moment now) {
    int backlogSessionsMax = Math.max(1, Math.min(peers, config.clientSessionsMax()) - 1);
    var ordered = new ArrayList<Need>();
    var last = new ArrayList<Need>();
    for (Need need : mayPostpone ? arriving.subtractFrom(needs, now) : needs) {
      RangeSet backlog = session.peerBacklog.get(need.actor());
      ordered.addAll(Needs.without(need, backlog));
      if (!mayPostpone || countSessionsFetching(need.actor()) < backlogSessionsMax) {
        last.addAll(Needs.within(need, backlog));
      }
    }
    last.forEach(need -> session.backlogWriters.add(need.actor()));
    ordered.addAll(last);
    List<Need> pieces =
        Needs.split(ordered, config.versionsPerRequest(), config.sizes().piecesPlannedMax());
    session.isFarBehind = pieces.size() > 1 || !session.hasAllDifferences();
    session.unrequested.addAll(pieces);
  }

  private long countSessionsFetching(ActorId writer) {
    return open.stream().filter(session -> session.backlogWriters.contains(writer)).count();
  }

  /// Takes the next request from the session's plan. It is empty if nothing is left.
  List<Need> takeRequest(ClientSession session) {
    var request = new ArrayList<Need>();
    long weight = 0;
    while (weight < config.versionsPerRequest()
        && !session.unrequested.isEmpty()
        && request.size() < SyncServer.NEEDS_PER_REQUEST_MAX / 2) {
      for (Need need : withoutInFlight(session.unrequested.remove())) {
        session.requested.add(need);
        request.add(need);
        weight +=
            switch (need) {
              case Need.Whole(_, var versions) -> versions.count();
              case Need.Part _ -> PART_WEIGHT;
            };
      }
    }
    return request;
  }

  private List<Need> withoutInFlight(Need piece) {
    List<Need> rest = List.of(piece);
    for (var group : List.of(draining, open)) {
      for (ClientSession other : group) {
        rest = rest.stream().flatMap(need -> other.requested.subtractFrom(need).stream()).toList();
      }
    }
    return rest;
  }
}
