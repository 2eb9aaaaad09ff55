package dev.verdigris.sim;

import dev.verdigris.protocol.Event;

/// Counts node events, applied batches, crashes and actor resets.
final class EventCounters {
  long suspicions;
  long syncs;
  long dropped;
  long batches;
  long crashes;
  long actorResets;

  void count(Event event) {
    switch (event) {
      case Event.MemberSuspected _ -> suspicions++;
      case Event.SyncStarted _ -> syncs++;
      case Event.ChangesDropped(_, var count) -> dropped += count;
      case Event.MemberUp _,
          Event.MemberCleared _,
          Event.MemberDown _,
          Event.SuspicionRefuted _,
          Event.Rejoined _,
          Event.LeftCluster _,
          Event.CaughtUp _,
          Event.CatchUpTimedOut _,
          Event.MemberRemoved _,
          Event.SyncEnded _,
          Event.ClockDrift _,
          Event.HistoryLost _,
          Event.ForkRecovery _,
          Event.ActorForked _,
          Event.NodeStale _,
          Event.StalenessReported _,
          Event.DuplicateActorId _,
          Event.ClockBehind _,
          Event.LocalClockSkewed _,
          Event.ClockSetBack _,
          Event.ClockUnset _,
          Event.Unreachable _,
          Event.ReachableAgain _,
          Event.Isolated _ -> {}
    }
  }
}
