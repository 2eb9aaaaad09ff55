package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.SyncEnd;
import java.lang.System.Logger.Level;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Logs the events of the protocol state machine.
final class EventLogger {
  private static final System.Logger LOG = System.getLogger("verdigris.cluster");

  /// Nodes whose clocks differ by more than this ignore each other.
  private static final Duration YEAR = Duration.ofDays(365);

  private volatile Map<ActorId, String> names = Map.of();

  void setNames(Map<ActorId, String> view) {
    names = view;
  }

  void log(Event event) {
    switch (event) {
      case Event.MemberUp(var member) -> LOG.log(Level.INFO, "member up {0}", memberFields(member));
      case Event.MemberSuspected(var member, var accusers) ->
          LOG.log(
              Level.INFO,
              "member suspected {0} by={1}",
              memberFields(member),
              accusers.stream().map(this::nameOrId).toList());
      case Event.MemberCleared(var member) ->
          LOG.log(Level.INFO, "member no longer suspected {0}", memberFields(member));
      case Event.PingUnanswered(var member) ->
          LOG.log(Level.DEBUG, "member did not answer a direct ping {0}", memberFields(member));
      case Event.MemberDown(var member, var reason) ->
          LOG.log(Level.INFO, "member down {0} reason={1}", memberFields(member), reason);
      case Event.SuspicionRefuted(var incarnation) ->
          LOG.log(
              Level.INFO,
              "refuted a suspicion that this node is down incarnation={0}",
              incarnation);
      case Event.Rejoined(var self) ->
          LOG.log(
              Level.WARNING,
              "rejoined the cluster because peers declared this node down or a rejoin was requested"
                  + " {0} cluster={1}",
              memberFields(self),
              self.cluster().toString());
      case Event.DuplicateActorId(var other) ->
          LOG.log(
              Level.ERROR,
              "another node runs on a copy of this database with the same actor ID; restarting as a"
                  + " new actor, which keeps the writes of both {0}",
              memberFields(other));
      case Event.ActorForked(var actor, var isSelf) -> logActorForked(actor, isSelf);
      case Event.CaughtUp(var after, var peers) -> logCaughtUp(after, peers);
      case Event.CatchUpTimedOut(var after) ->
          LOG.log(
              Level.WARNING,
              "found no peer to catch up with; continuing with the local data, which may be"
                  + " incomplete seconds={0}",
              seconds(after.toMillis()));
      case Event.MemberRemoved(var member, var isSelf) -> logMemberRemoved(member, isSelf);
      case Event.ForkRecovery(var unresolved) -> {
        if (unresolved.isEmpty()) {
          LOG.log(Level.INFO, "finished recovering from a fork");
        }
      }
      case Event.LeftCluster _ -> LOG.log(Level.INFO, "left the cluster");
      case Event.ChangesDropped(var queue, var count) ->
          LOG.log(
              Level.WARNING,
              "dropped changesets because a queue is full; sync will recover them queue={0}"
                  + " count={1,number,#}",
              queue,
              count);
      case Event.SyncStarted(var session, var peer) ->
          LOG.log(Level.DEBUG, "sync started session={0} peer={1}", session, peer);
      case Event.SyncEnded(var session, var peer, var end, var changesets) ->
          LOG.log(
              end == SyncEnd.MALFORMED ? Level.WARNING : changesets > 0 ? Level.INFO : Level.DEBUG,
              "sync ended session={0} peer={1} end={2} changesets={3,number,#}",
              session.role() + "-" + session.number(),
              nameOrId(peer),
              end,
              changesets);
      case Event.ClockDrift(var peer, var peerTime) ->
          logPeerClockAhead(
              nameOrId(peer),
              Duration.ofMillis(peerTime.unixMillis() - System.currentTimeMillis()));
      case Event.ClockBehind(var peer, var offset) -> logPeerClockBehind(nameOrId(peer), offset);
      case Event.LocalClockSkewed(var ahead) -> logLocalClockSkewed(ahead);
      case Event.ClockSetBack(var from, var to) -> logClockSetBack(from, to);
      case Event.ClockUnset(var systemTime) ->
          LOG.log(
              Level.ERROR,
              "the system clock is not set; the node ignores its peers until the clock is corrected"
                  + " clock={0}",
              date(systemTime));
      case Event.HistoryLost(var peer, var peerVersion, var localVersion) ->
          logHistoryLost(peer, peerVersion, localVersion);
      case Event.Staleness _ -> {} // StalenessHandler logs the first of a series
      case Event.Unreachable(var address, var since, var reason) ->
          LOG.log(
              Level.WARNING,
              "peer unreachable address={0} seconds={2} reason={1}",
              address,
              reason,
              seconds(since.toMillis()));
      case Event.ReachableAgain(var address, var after) ->
          LOG.log(
              Level.INFO,
              "peer reachable again address={0} seconds={1}",
              address,
              seconds(after.toMillis()));
      case Event.Isolated(var since, var attempts) ->
          LOG.log(
              Level.WARNING,
              "this node is isolated: it has not found any peer seconds={1} attempts={0}",
              attempts.stream().map(EventLogger::describeAttempt).collect(Collectors.joining("; ")),
              seconds(since.toMillis()));
    }
  }

  private static void logCaughtUp(Duration after, List<ActorId> peers) {
    LOG.log(
        peers.isEmpty() ? Level.DEBUG : Level.INFO,
        "caught up with peers seconds={0} peers={1,number,#}",
        seconds(after.toMillis()),
        peers.size());
  }

  private static void logMemberRemoved(ActorId member, boolean isSelf) {
    LOG.log(
        isSelf ? Level.WARNING : Level.INFO,
        isSelf
            ? "an operator removed this node from the cluster, but it is running; revoking"
                + " the removal actor={0}"
            : "member removed actor={0}",
        member);
  }

  private static void logHistoryLost(ActorId peer, DbVersion peerVersion, DbVersion localVersion) {
    LOG.log(
        Level.ERROR,
        "a peer has versions of this actor that the local database lacks, so the database is"
            + " an old copy or has lost transactions; restarting as a new actor (see"
            + " docs/operations/recovery.md) peer={0} peer_version={1} local_version={2}",
        peer,
        Long.toString(peerVersion.value()),
        Long.toString(localVersion.value()));
  }

  private static void logClockSetBack(Timestamp from, Timestamp to) {
    LOG.log(
        Level.WARNING,
        "the system clock moved back by more than a year, and the node reset its own clock to"
            + " match; peers will accept the node if the new time is correct from={0} to={1}",
        date(from),
        date(to));
  }

  private static void logLocalClockSkewed(Duration ahead) {
    LOG.log(
        Level.ERROR,
        "the local clock is {0} the clocks of most peers; correct it and check time"
            + " synchronization (NTP) seconds={1}",
        ahead.isNegative() ? "behind" : "ahead of",
        seconds(ahead.abs().toMillis()));
  }

  private static void logActorForked(ActorId actor, boolean isSelf) {
    LOG.log(
        isSelf ? Level.ERROR : Level.WARNING,
        isSelf
            ? "this database was restored from an old image, or another node runs on a copy"
                + " of it; restarting as a new actor, which keeps the writes of both"
                + " actor={0}"
            : "two copies of a database used the same version numbers; the transactions of"
                + " both will be reissued actor={0}",
        actor);
  }

  private static String describeAttempt(Event.ConnectionAttempt attempt) {
    String reason = attempt.failureReason();
    if (reason != null) {
      return attempt.target() + ": " + reason;
    }
    return attempt.target()
        + (attempt.connected()
            ? ": responds but does not accept this node as a member (it has a different cluster ID"
                + " or gossip.member_id, its clock differs by more than a year, or it cannot"
                + " reach this node's advertised address)"
            : ": no response yet");
  }

  private static void logPeerClockAhead(String peer, Duration offset) {
    LOG.log(
        Level.WARNING,
        offset.compareTo(YEAR) < 0
            ? "peer clock is ahead of the local clock peer={0} seconds={1}"
            : "peer clock is more than a year ahead of the local clock, so the peer is not accepted"
                + " as a member; correct whichever clock is wrong peer={0} seconds={1}",
        peer,
        seconds(offset.toMillis()));
  }

  private static void logPeerClockBehind(String peer, Duration offset) {
    if (offset.isZero()) {
      LOG.log(Level.INFO, "peer clock is back in sync peer={0}", peer);
    } else {
      LOG.log(
          Level.WARNING,
          offset.compareTo(YEAR) < 0
              ? "peer clock is behind the local clock peer={0} seconds={1}"
              : "peer clock is more than a year behind the local clock, so the peer ignores this"
                  + " node; correct whichever clock is wrong peer={0} seconds={1}",
          peer,
          seconds(offset.toMillis()));
    }
  }

  private static String date(Timestamp time) {
    return Instant.ofEpochMilli(time.unixMillis()).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /// Formats the value as a string, so that the logger adds no grouping separators.
  private static String seconds(long millis) {
    return BigDecimal.valueOf(millis, 3).toPlainString();
  }

  private String nameOrId(ActorId actor) {
    return names.getOrDefault(actor, actor.toString());
  }

  private String memberFields(Identity member) {
    String name = names.get(member.actor());
    return (name == null ? "" : "name=" + name + " ")
        + "actor="
        + member.actor()
        + " address="
        + member.address();
  }
}
