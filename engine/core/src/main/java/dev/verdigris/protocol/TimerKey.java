package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;

/// Identifies a timer. Starting a timer replaces any running timer with the same key, so an
/// outdated timer never fires.
public sealed interface TimerKey {
  sealed interface Swim extends TimerKey {}

  /// Starts the next probe period.
  record ProbeNext() implements Swim {}

  /// The direct ping timed out; asks other members to ping the target.
  record ProbeIndirect() implements Swim {}

  /// A suspected member's time to refute has expired.
  record Suspicion(ActorId member) implements Swim {}

  /// A member has been down long enough to be removed from the member list.
  record RemoveMember(ActorId member) implements Swim {}

  /// Announces this node to some active members.
  record AnnounceToActive() implements Swim {}

  /// Checks whether members that are down have recovered.
  record AnnounceToDown() implements Swim {}

  /// Announces this node to members that have stopped responding.
  record Reconnect() implements Swim {}

  /// Starts the next round of gossiping pending membership updates.
  record GossipNext() implements Swim {}

  /// Asks the driver to resolve the bootstrap addresses.
  record Bootstrap() implements TimerKey {}

  /// Persists the member list.
  record SaveMembers() implements TimerKey {}

  /// Deferred broadcast work is due.
  record PushDue() implements TimerKey {}

  /// Remote changes have waited long enough for others.
  record ApplyDue() implements TimerKey {}

  /// Repeats the requests of waiting clients.
  record WaitTick() implements TimerKey {}

  /// Repeats the requests of a stopping node.
  record HandoverTick() implements TimerKey {}

  /// Starts the next sync round.
  record SyncRound() implements TimerKey {}

  /// Checks whether the peer of a sync session has timed out.
  record SyncTimeout(SyncId session) implements TimerKey {}
}
