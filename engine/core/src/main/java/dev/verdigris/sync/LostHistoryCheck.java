package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Need;
import org.jspecify.annotations.Nullable;

/// Detects that a peer has a later version of this node's actor than this node has. This covers versions whose
/// epoch no node knows, because they date from release 0.1.0. Not thread-safe.
final class LostHistoryCheck {
  private final ActorId self;
  private final CachedSyncState localState;

  /// The highest local version that has been reported as lost.
  private DbVersion reported = DbVersion.ZERO;

  LostHistoryCheck(ActorId self, CachedSyncState localState) {
    this.self = self;
    this.localState = localState;
  }

  /// Returns the request for the version that would prove a peer's claim, or null if it claims nothing new.
  @Nullable Need evidenceFor(ActorVersions peerViewOfSelf) {
    DbVersion last = peerViewOfSelf.head();
    return last.isAfter(reported) && last.isAfter(localState.get(self).head())
        ? Needs.evidenceFor(self, last, peerViewOfSelf)
        : null;
  }

  /// Returns the event to report if a peer's copy of a local version is one that this node does not have, or
  /// else null. A cleared version counts too, because the peer would not accept another version with that number.
  Event.@Nullable HistoryLost onEvidence(ActorId peer, Changeset ownChangeset) {
    DbVersion localHead = localState.get(self).head();
    DbVersion last =
        switch (ownChangeset) {
          case Changeset.Full full -> full.version();
          case Changeset.Cleared(_, var versions) -> versions.last();
        };
    if (!last.isAfter(localHead)) {
      return null;
    }
    reported = last;
    return new Event.HistoryLost(peer, last, localHead);
  }
}
