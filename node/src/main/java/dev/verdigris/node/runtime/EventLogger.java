package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.SyncEnd;
import java.lang.System.Logger.Level;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;

/// Turns the events of the protocols into log lines.
final class EventLogger {
  private static final System.Logger LOG = System.getLogger("verdigris.cluster");

  /// Peers that are further apart do not hear each other.
  private static final Duration YEAR = Duration.ofDays(365);

  private EventLogger() {}

  static void tell(Event event) {
    switch (event) {
      case Event.MemberUp(var member) -> LOG.log(Level.INFO, "member up {0}", of(member));
      case Event.MemberSuspected(var member, var accusers) ->
          LOG.log(Level.INFO, "member suspected {0} by={1}", of(member), accusers);
      case Event.MemberDown(var member, var reason) ->
          LOG.log(Level.INFO, "member down {0} reason={1}", of(member), reason);
      case Event.SuspicionRefuted(var incarnation) ->
          LOG.log(
              Level.INFO, "we were suspected and said that we live incarnation={0}", incarnation);
      case Event.Rejoined(var self) ->
          LOG.log(
              Level.WARNING,
              "joined again, as peers held us for down or it was asked for {0} cluster={1}",
              of(self),
              self.cluster().toString());
      case Event.ActorShared(var other) ->
          LOG.log(
              Level.ERROR,
              "another node runs on a copy of this database, and peers take the writes of"
                  + " only one: stop the copy (docs/operations.md) {0}",
              of(other));
      case Event.Left _ -> LOG.log(Level.INFO, "left the cluster");
      case Event.ChangesDropped(var queue, var count) ->
          LOG.log(
              Level.WARNING,
              "changesets dropped, sync will bring them again queue={0} count={1,number,#}",
              queue,
              count);
      case Event.SyncStarted(var session, var peer) ->
          LOG.log(Level.DEBUG, "sync started session={0} peer={1}", session, peer);
      case Event.SyncEnded(var session, var peer, var end, var changesets) ->
          LOG.log(
              end == SyncEnd.MALFORMED ? Level.WARNING : changesets > 0 ? Level.INFO : Level.DEBUG,
              "sync ended session={0} peer={1} end={2} changesets={3,number,#}",
              session.role() + "-" + session.number(),
              peer,
              end,
              changesets);
      case Event.ClockDrift(var peer, var theirs) ->
          ahead(peer, Duration.ofMillis(theirs.unixMillis() - System.currentTimeMillis()));
      case Event.ClockBehind(var peer, var by) -> behind(peer, by);
      case Event.OwnClockWrong(var ahead) ->
          LOG.log(
              Level.ERROR,
              "our clock is {0} that of most peers, set it right and look at what keeps it so"
                  + " (NTP) seconds={1}",
              ahead.isNegative() ? "behind" : "ahead of",
              seconds(ahead.abs().toMillis()));
      case Event.ClockSetBack(var from, var to) ->
          LOG.log(
              Level.WARNING,
              "the clock of this host has gone back by more than a year, and the time of this"
                  + " node with it: peers hear it if the clock is right now"
                  + " from={0} to={1}",
              date(from),
              date(to));
      case Event.ClockUnset(var shown) ->
          LOG.log(
              Level.ERROR,
              "the clock of this host has lost its time: set it right, until then the node"
                  + " does not hear its peers clock={0}",
              date(shown));
      case Event.HistoryLost(var peer, var theirs, var ours) ->
          LOG.log(
              Level.ERROR,
              "this database is an old copy or has lost transactions that peers hold: the"
                  + " node begins anew, as a new actor (docs/operations.md)"
                  + " peer={0} theirs={1} ours={2}",
              peer,
              Long.toString(theirs.value()),
              Long.toString(ours.value()));
      case Event.LeftBehind(var peer, var unsent, _) ->
          LOG.log(
              Level.WARNING,
              "this node was away for so long that peers have forgotten deletions of which it"
                  + " does not know: it begins anew, and writes again what they do not"
                  + " have (docs/operations.md) peer={0} unsent={1}",
              peer,
              Long.toString(unsent));
      case Event.SaidLeftBehind(var peer) ->
          LOG.log(
              Level.WARNING,
              "a peer says that this node was away for so long that deletions have been"
                  + " forgotten of which it does not know. Nothing is taken from it"
                  + " until a second member says so too; then this node begins anew by"
                  + " itself. Start another member; if there is none, stop this node,"
                  + " move its database away and start it again peer={0}",
              peer);
      case Event.Unreachable(var whom, var since, var why) ->
          LOG.log(
              Level.WARNING,
              "a peer cannot be reached: {1} address={0} seconds={2}",
              whom,
              why,
              seconds(since.toMillis()));
      case Event.ReachedAgain(var whom, var after) ->
          LOG.log(
              Level.INFO,
              "a peer is reached again address={0} seconds={1}",
              whom,
              seconds(after.toMillis()));
      case Event.Alone(var since, var tried) ->
          LOG.log(
              Level.WARNING,
              "we are alone, as nobody we looked for is a peer of ours: {0} seconds={1}",
              tried.stream().map(EventLogger::outcome).collect(Collectors.joining("; ")),
              seconds(since.toMillis()));
    }
  }

  private static String outcome(Event.Attempt attempt) {
    String why = attempt.why();
    if (why != null) {
      return attempt.whom() + ": " + why;
    }
    return attempt.whom()
        + (attempt.answers()
            ? ": answers, but does not take us in. It is of another cluster (cluster id,"
                + " gossip.member_id), has a clock that is more than a year from ours, or"
                + " cannot reach us where we say we are"
            : ": no answer yet");
  }

  private static void ahead(ActorId peer, Duration by) {
    LOG.log(
        Level.WARNING,
        by.compareTo(YEAR) < 0
            ? "a peer''s clock is ahead of ours peer={0} seconds={1}"
            : "a peer''s clock is more than a year ahead of ours, so it is no member: set right"
                + " the one that is wrong peer={0} seconds={1}",
        peer,
        seconds(by.toMillis()));
  }

  private static void behind(ActorId peer, Duration by) {
    if (by.isZero()) {
      LOG.log(Level.INFO, "a peer''s clock is right again peer={0}", peer);
    } else {
      LOG.log(
          Level.WARNING,
          by.compareTo(YEAR) < 0
              ? "a peer''s clock is behind ours peer={0} seconds={1}"
              : "a peer''s clock is more than a year behind ours, so it does not hear us: set"
                  + " right the one that is wrong peer={0} seconds={1}",
          peer,
          seconds(by.toMillis()));
    }
  }

  private static String date(Timestamp time) {
    return Instant.ofEpochMilli(time.unixMillis()).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /// As text, so that the log puts no commas into it.
  private static String seconds(long millis) {
    return BigDecimal.valueOf(millis, 3).toPlainString();
  }

  private static String of(Identity member) {
    return "actor=" + member.actor() + " address=" + member.address();
  }
}
