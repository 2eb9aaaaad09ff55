package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.loop.LocalChangePublisher;
import dev.verdigris.node.peers.SyncSessions;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.node.transport.Bootstrap;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.store.database.Store;
import dev.verdigris.wire.MessageCodec;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes the effects of the state machine, except timers. Runs on the event loop and never
/// blocks it: slow work goes to the writer's queue, the transport or another thread.
final class Driver implements Consumer<Effect>, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Driver.class.getName());
  private static final Duration SAVE_RETRY_DELAY = Duration.ofSeconds(5);

  private final QuicTransport transport;
  private final SyncSessions sessions;
  private final Store store;
  private final LocalChangePublisher publisher;
  private final Bootstrap bootstrap;
  private final Consumer<ActorId> startRepair;
  private final Inbox inbox;
  private final ChangeApplier applier;
  private final Positions positions;
  private final StalenessHandler staleness;
  private final StateSaver<List<PersistedMember>> memberSaver;
  private final StateSaver<TombstoneGcState> gcStateSaver;
  private final EventLogger logger = new EventLogger();
  private final DropLogAggregator eventLog = new DropLogAggregator(System::nanoTime, logger::log);

  /// Created on the first send to a peer that accepts compressed frames.
  private @Nullable FrameCompressor compressor;

  /// The targets of effects that involve peers.
  record Network(
      QuicTransport transport,
      SyncSessions sessions,
      Bootstrap bootstrap,
      Consumer<ActorId> startRepair) {}

  /// The targets of effects that involve the database.
  record Storage(Store store, LocalChangePublisher publisher, StalenessHandler staleness) {}

  Driver(
      Network network, Storage storage, ChangeApplier applier, Positions positions, Inbox inbox) {
    this.positions = positions;
    this.transport = network.transport();
    this.sessions = network.sessions();
    this.bootstrap = network.bootstrap();
    this.startRepair = network.startRepair();
    this.store = storage.store();
    this.publisher = storage.publisher();
    this.staleness = storage.staleness();
    this.applier = applier;
    this.inbox = inbox;
    memberSaver = new StateSaver<>("member list", store::saveMembers, SAVE_RETRY_DELAY);
    gcStateSaver = new StateSaver<>("tombstone GC state", store::saveGcState, SAVE_RETRY_DELAY);
  }

  /// Thread-safe.
  void setMemberNames(Map<ActorId, String> names) {
    logger.setNames(names);
  }

  @Override
  public void accept(Effect effect) {
    switch (effect) {
      case Effect.Send(var to, Message.SwimPacket packet, _) when packet.body().isResponse() ->
          transport.sendResponse(Addresses.socket(to), MessageCodec.encode(packet));
      case Effect.Send(var to, Message.SwimPacket packet, _) ->
          transport.sendDatagram(Addresses.socket(to), MessageCodec.encode(packet));
      case Effect.Send(var to, Message.Push push, var isBulk) -> push(to, push, isBulk);
      case Effect.Send(var to, Message.Progress progress, _) ->
          transport.sendUni(Addresses.socket(to), MessageCodec.encode(progress));
      case Effect.WaitEnded ended -> positions.onEnded(ended);
      case Effect.Apply apply -> applier.apply(apply);
      case Effect.Reissue reissue ->
          Thread.ofVirtual().name("reissue").start(new ReissueTask(reissue, store, inbox));
      case Effect.OpenSync(var id, var to, var first) -> sessions.open(id, to, first);
      case Effect.SendSync(var id, var message) -> sessions.send(id, message);
      case Effect.ServeChanges request -> sessions.serve(request);
      case Effect.SendSnapshot(var id) -> sessions.sendSnapshot(id);
      case Effect.ReceiveSnapshot(var id, var bytes) -> sessions.requestSnapshot(id, bytes);
      case Effect.GrantSyncCredit(var id, var bytes) -> sessions.grant(id, bytes);
      case Effect.CloseSync(var id, var end) -> sessions.close(id, end);
      case Effect.Rebroadcast(var version) -> publisher.republishLastChunk(version);
      case Effect.ResolveBootstrap _ -> resolveBootstrap();
      case Effect.SaveMembers(var members) -> memberSaver.save(members);
      case Effect.SaveGcState(var gcState) -> gcStateSaver.save(gcState);
      case Effect.AllowTombstoneGc(var now, var retention) ->
          store.allowTombstoneGc(now, retention);
      case Effect.RepairRows(var peer) -> startRepair.accept(peer);
      case Effect.CompareKeys task -> staleness.compare(task);
      case Effect.EmitEvent(var event) -> {
        eventLog.accept(event);
        if (event instanceof Event.ClockBehind(var peer, var offset)) {
          applier.lag().setClockOffset(peer, offset);
        } else if (event instanceof Event.MemberUp) {
          publisher.onPeerUp();
        } else if (event instanceof Event.Staleness report) {
          staleness.report(report);
        }
      }
      case Effect.StartTimer _, Effect.StopTimer _ ->
          throw new IllegalArgumentException("timer effects must be handled by the event loop");
    }
  }

  /// Sends a broadcast message. A relayed message was within the size limit as its origin encoded
  /// it, but may exceed the limit with a different sender and a different order of names. Its
  /// changes are then left to sync, which splits them into new chunks.
  private void push(NodeAddress to, Message.Push push, boolean isBulk) {
    byte[] frame;
    try {
      frame = MessageCodec.encode(push);
    } catch (IllegalArgumentException tooLarge) {
      LOG.log(
          Level.WARNING,
          "broadcast message is too large to send; the peer will receive its changes through sync"
              + " to={0} reason={1}",
          to,
          tooLarge.getMessage());
      return;
    }
    InetSocketAddress address = Addresses.socket(to);
    byte[] sent = transport.acceptsCompression(address) ? compress(frame) : frame;
    if (isBulk) {
      transport.sendBulk(address, sent);
    } else {
      transport.sendUni(address, sent);
    }
  }

  private byte[] compress(byte[] frame) {
    if (compressor == null) {
      compressor = new FrameCompressor();
    }
    return compressor.compress(frame);
  }

  /// Must be called after the event loop has ended.
  @Override
  public void close() {
    if (compressor != null) {
      compressor.close();
    }
  }

  /// May be called on any thread.
  void resolveBootstrap() {
    Thread.ofVirtual().name("bootstrap").start(() -> inbox.submit(bootstrap.resolve()));
  }
}
