package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.GcWatermarks;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.time.Moment;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// One sync that we opened.
final class ClientSession {
  final ActorId peer;

  /// How often changes of others had moved our books when it began: if they have not since, it
  /// was in vain.
  final long movesBefore;

  /// What the peer holds and we lack, in pieces, not asked for yet.
  final ArrayDeque<Need> wanted = new ArrayDeque<>();

  final InFlightRequests asked = new InFlightRequests();

  /// What the peer has said of deletions.
  GcWatermarks told = GcWatermarks.NONE;

  /// What the peer held when it answered, and what its clock showed; null until then, or if we do
  /// not take it.
  SyncMessage.@Nullable State state;

  boolean hasState;
  int requestsOutstanding;

  /// How large the snapshot is that we are going to ask for first; 0 if none.
  long snapshotBytes;

  /// Whether the peer gives us a snapshot.
  boolean takesSnapshot;

  long changesets;

  /// Whether more is missing than one request asks for.
  boolean isFarBehind;

  /// By our clock.
  final Timestamp begun;

  /// Whether it ended before the peer had said all.
  boolean isBroken;

  /// Whether it was given up because the peer seems to be gone.
  boolean isDeserted;

  Moment lastHeard;

  /// When it last had an answer that was complete.
  Moment lastAnswered;

  ClientSession(ActorId peer, long movesBefore, Timestamp begun, Moment now) {
    this.begun = begun;
    this.peer = peer;
    this.movesBefore = movesBefore;
    lastHeard = now;
    lastAnswered = now;
  }
}
