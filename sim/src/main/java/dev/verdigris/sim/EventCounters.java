package dev.verdigris.sim;

/// Counts applied batches, crashes and actor resets.
final class EventCounters {
  long batches;
  long crashes;
  long actorResets;

  /// The rows that comparisons of keys have removed.
  long missedDeletions;
}
