package dev.verdigris.sim;

/// Counts applied batches, crashes and actor resets.
final class EventCounters {
  long batches;
  long crashes;
  long actorResets;

  /// The rows that comparisons of keys have removed.
  long missedDeletions;

  /// The requests of such comparisons that continue the table of the previous one.
  long furtherKeyPages;

  /// The requests that they have sent after removing rows.
  long requestsAfterRemoval;
}
