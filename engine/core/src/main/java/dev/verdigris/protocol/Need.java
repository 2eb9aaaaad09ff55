package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;

/// Data that a sync client requests from a server.
public sealed interface Need {
  ActorId actor();

  /// A range of versions that the client is missing entirely.
  record Whole(ActorId actor, VersionRange versions) implements Need {}

  /// The sequence numbers that the client is missing from a partially received version.
  record Part(ActorId actor, DbVersion version, RangeSet seqs) implements Need {}
}
