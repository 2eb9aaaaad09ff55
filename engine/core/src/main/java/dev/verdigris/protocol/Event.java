package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Something worth a log line or a metric. Drivers show it, and may act on it; no
/// protocol does.
public sealed interface Event {
  record MemberUp(Identity member) implements Event {}

  /// @param accusers who failed to reach it, as far as we were told; ourselves, perhaps
  record MemberSuspected(Identity member, List<ActorId> accusers) implements Event {
    public MemberSuspected {
      accusers = List.copyOf(accusers);
    }
  }

  record MemberDown(Identity member, DownReason reason) implements Event {}

  /// Why we hold a member for down.
  enum DownReason {
    /// It said goodbye to us.
    LEFT,
    /// We failed to reach it, and nobody refuted that in time.
    SILENT,
    /// Others say so, for either reason.
    TOLD,
    /// We have left its cluster for another.
    OTHER_CLUSTER
  }

  /// We were suspected and said that we live.
  record SuspicionRefuted(long incarnation) implements Event {}

  /// We took a new identity: we were held for down, or an operator asked for it.
  record Rejoined(Identity self) implements Event {}

  /// Another node runs as the same actor, on a copy of our database. Both give out the same
  /// versions for different rows.
  record ActorShared(Identity other) implements Event {}

  record Left() implements Event {}

  /// Changesets were dropped because a queue was full; sync will bring them again.
  record ChangesDropped(Queue queue, int count) implements Event {}

  enum Queue {
    /// To be sent to peers.
    BROADCAST,
    /// To be applied to our database.
    INTAKE
  }

  record SyncStarted(SyncId session, ActorId peer) implements Event {}

  /// @param changesets how many the session brought us; always 0 at the server's end
  record SyncEnded(SyncId session, ActorId peer, SyncEnd end, long changesets) implements Event {}

  /// A peer's clock is further ahead of ours than we follow. If it is so by more than a year, the
  /// peer is no member of ours until the clocks come closer.
  record ClockDrift(ActorId peer, Timestamp theirs) implements Event {}

  /// A peer's clock is behind ours by so much, or, if that is zero, no longer.
  record ClockBehind(ActorId peer, Duration by) implements Event {}

  /// The clocks of most peers agree, and ours is ahead of them by so much; behind, if negative.
  record OwnClockWrong(Duration ahead) implements Event {}

  /// Our clock was ahead by more than a year, and has been set right: our time is again what it
  /// shows.
  record ClockSetBack(Timestamp from, Timestamp to) implements Event {}

  /// Our clock shows a time at which there were no nodes.
  record ClockUnset(Timestamp shown) implements Event {}

  /// A peer has shown a later version of ours than we hold: our database is an old copy, or has
  /// lost what it wrote last. We would give their numbers out anew, and peers would take the new
  /// ones for those they hold.
  record HistoryLost(ActorId peer, DbVersion theirs, DbVersion ours) implements Event {}

  /// We were away for so long that peers have forgotten deletions of which we do not know. What
  /// we hold must not be merged with what they hold.
  ///
  /// @param unsent how many transactions of ours the peer does not have
  /// @param fence the peer's [GcWatermarks#fence]
  record LeftBehind(ActorId peer, long unsent, long fence) implements Event {}

  /// A peer says that we are left behind. Nothing is taken from it, and nothing else happens
  /// before another one says so too.
  record SaidLeftBehind(ActorId peer) implements Event {}

  /// Somebody who should be there cannot be reached.
  ///
  /// @param whom an address, or a configured name that does not resolve
  /// @param since how long that has been so
  /// @param why for people
  record Unreachable(String whom, Duration since, String why) implements Event {}

  /// What an [Unreachable] said is over.
  record ReachedAgain(String whom, Duration after) implements Event {}

  /// We know no other member, though we look for some.
  ///
  /// @param since how long that has been so
  /// @param tried some of those we looked for
  record Alone(Duration since, List<Attempt> tried) implements Event {
    public Alone {
      tried = List.copyOf(tried);
    }
  }

  /// What came of looking for somebody.
  ///
  /// @param answers whether there is a node that accepts our connection
  /// @param why it cannot be reached, for people; null if it can, or if that is not known yet
  record Attempt(String whom, boolean answers, @Nullable String why) {}
}
