package dev.verdigris.sync;

import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Need;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Decides which of the missing versions each outgoing session requests, and in which order. Not
/// thread-safe.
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
  void plan(ClientSession session, List<Need> needs, boolean mayPostpone, Moment now) {
    List<Need> pieces =
        Needs.split(
            mayPostpone ? arriving.subtractFrom(needs, now) : needs,
            config.versionsPerRequest(),
            config.sizes().piecesPlannedMax());
    session.isFarBehind = pieces.size() > 1 || !session.hasAllDifferences();
    session.unrequested.addAll(pieces);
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
