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
    if (event instanceof Event.MemberSuspected) {
      suspicions++;
    } else if (event instanceof Event.SyncStarted) {
      syncs++;
    } else if (event instanceof Event.ChangesDropped(_, var count)) {
      dropped += count;
    }
  }
}
