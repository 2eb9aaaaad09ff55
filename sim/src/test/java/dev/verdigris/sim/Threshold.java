package dev.verdigris.sim;

/// A size beyond which replication takes another path. With [SmallLimits], a run of seeds must cross each.
public enum Threshold {
  /// A writer broadcasts through hubs.
  HUBS,
  /// One relay gets several zones.
  DELEGATED_ZONES,
  /// A relay divides its part of a zone among further relays.
  NESTED_RELAYS,
  /// The relays that enter a zone forward to each other.
  SIBLING_RELAYS,
  /// Changes wait to share a message.
  BATCHED_PUSH,
  /// Changes wait to share a commit.
  BATCHED_MERGE,
  /// A link has no room for bulk data.
  BULK_LEFT_TO_SYNC,
  SEND_QUEUE_FULL,
  APPLY_QUEUE_FULL,
  /// A requested broadcast is no longer cached, or has been sent too often.
  REQUEST_REJECTED,
  /// A node leaves an advertised broadcast to sync.
  TOO_MANY_MISSING,
  SYNC_SERVER_BUSY,
  /// A sync compares groups of actors instead of whole version vectors.
  ACTOR_GROUPS,
  SPLIT_GROUPS,
  /// A sync lists as many actors as it may.
  LISTED_ACTORS,
  /// A sync has more requests than it may send at once.
  PIPELINED_REQUESTS,
  /// A sync requests as many pieces as it may plan.
  PLANNED_PIECES,
  /// A comparison of keys reads a table in several pages.
  KEY_PAGES,
  /// A comparison of keys removes rows before it has read all tables.
  EARLY_REMOVAL,
  /// A collection of tombstones continues its scan after other work, and removes some.
  SUSPENDED_COLLECTION
}
