package dev.verdigris.sim;

import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.SyncMessage;

/// Encodes the kind and size of an input as a number for the [Trace].
final class InputCodes {
  private static final int KIND_STRIDE = 1 << 20;

  private InputCodes() {}

  static long of(Input input) {
    return switch (input) {
      case Input.Received(Message.SwimPacket packet) ->
          kind(of(packet.body()), packet.incarnation() + packet.updates().size());
      case Input.Received(Message.Push push) -> kind(20, push.rumors().size());
      case Input.Received(Message.Progress _) -> kind(80, 0);
      case Input.BeginWait _ -> kind(81, 0);
      case Input.KeysCompared(var succeeded) -> kind(83, succeeded ? 1 : 0);
      case Input.RowsRepaired(var succeeded) -> kind(84, succeeded ? 1 : 0);
      case Input.CancelWait _ -> kind(82, 0);
      case Input.TimerFired _ -> kind(21, 0);
      case Input.Committed(var own, _) -> kind(22, own.head().value());
      case Input.EpochRenewed(var epoch) -> kind(60, epoch.first());
      case Input.LocalChunkRead(var chunk) -> kind(23, chunk.changes().size());
      case Input.Applied(var versionVector, _) -> kind(24, versionVector.size());
      case Input.VersionsReloaded(var versionVector, _) -> kind(35, versionVector.size());
      case Input.Reissued(var succeeded, _) -> kind(37, succeeded ? 1 : 0);
      case Input.ApplyFailed _ -> kind(31, 0);
      case Input.SyncAccepted(_, var first, _) -> kind(25, first.digest() & 0xffff);
      case Input.SyncReceived(_, var message) -> of(message);
      case Input.SyncReceiving _ -> kind(26, 1);
      case Input.SyncServed _ -> kind(26, 0);
      case Input.SyncClosed(_, var end) -> kind(27, end.name().length());
      case Input.BootstrapResolved(var addresses, _) -> kind(28, addresses.size());
      case Input.Rejoin _ -> kind(29, 0);
      case Input.Leave _ -> kind(30, 0);
      case Input.RemoveMember _ -> kind(72, 0);
      case Input.RestoreMembers _ -> kind(172, 0);
      case Input.ChangeCluster(var cluster) -> kind(32, cluster.value());
      case Input.Connected _ -> kind(33, 0);
      case Input.ConnectionFailed _ -> kind(34, 0);
      case Input.HorizonRaised(var added) -> kind(36, added.size());
    };
  }

  private static int of(SwimBody body) {
    return switch (body) {
      case SwimBody.Ping _ -> 1;
      case SwimBody.Ack _ -> 2;
      case SwimBody.PingRequest _ -> 3;
      case SwimBody.IndirectPing _ -> 4;
      case SwimBody.IndirectAck _ -> 5;
      case SwimBody.ForwardedAck _ -> 6;
      case SwimBody.Announce _ -> 7;
      case SwimBody.Feed _ -> 8;
      case SwimBody.Gossip _ -> 9;
      case SwimBody.YouAreDown _ -> 10;
      case SwimBody.Pinging _ -> 11;
      case SwimBody.TooFarAhead _ -> 12;
      case SwimBody.CompareMembers _ -> 13;
      case SwimBody.MemberRange _ -> 14;
    };
  }

  private static long of(SyncMessage message) {
    return switch (message) {
      case SyncMessage.Start(_, _, _, var digest, _, _, _) -> kind(40, digest & 0xffff);
      case SyncMessage.Epochs(var epochs, _) -> kind(49, epochs.size());
      case SyncMessage.State(_, var state, _) -> kind(41, state.actors().size());
      case SyncMessage.Equal _ -> kind(42, 0);
      case SyncMessage.Rejected(var reason) -> kind(43, reason.name().length());
      case SyncMessage.Request(var needs) -> kind(44, needs.size());
      case SyncMessage.Changes _ -> kind(45, 0);
      case SyncMessage.Provisional(var state) -> kind(92, state.awaited().versions().size());
      case SyncMessage.DependsOn(var needed) -> kind(91, needed.versions().size());
      case SyncMessage.Stopping _ -> kind(93, 0);
      case SyncMessage.Backlog(var backlog) -> kind(94, backlog.versions().size());
      case SyncMessage.RequestDone _ -> kind(46, 0);
      case SyncMessage.CatchingUp(var contacts, _) -> kind(70, contacts.size());
      case SyncMessage.GroupDigests(var digests) -> kind(73, digests.size());
      case SyncMessage.SplitGroups(var groups) -> kind(74, groups.size());
      case SyncMessage.ListGroups(var groups) -> kind(75, groups.size());
      case SyncMessage.Retention(var retention) -> kind(76, retention.seconds());
      case SyncMessage.Horizon(var horizon) -> kind(90, horizon.size());
      case SyncMessage.Removals(var removals) -> kind(71, removals.entries().size());
      case SyncMessage.WantSnapshot _, SyncMessage.SnapshotPart _, SyncMessage.SnapshotDone _ ->
          kind(48, 0);
    };
  }

  private static long kind(int kind, long size) {
    return (long) kind * KIND_STRIDE + size;
  }
}
