package dev.verdigris.node.runtime;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.loop.LocalChangePublisher;
import dev.verdigris.node.peers.SyncSessions;
import dev.verdigris.node.storage.RetiredDatabases;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.node.transport.Bootstrap;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.RememberedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreException;
import dev.verdigris.wire.MessageCodec;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes the effects of the state machine, except timers. Runs on the event loop and never
/// blocks it: slow work goes to the writer's queue, the transport or another thread.
final class Driver implements Consumer<Effect>, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Driver.class.getName());

  private final QuicTransport transport;
  private final SyncSessions sessions;
  private final Store store;
  private final LocalChangePublisher producer;
  private final Bootstrap bootstrap;
  private final Inbox inbox;
  private final ChangeApplier applier;
  private final RetiredDatabases former;
  private final DropLogAggregator announcer =
      new DropLogAggregator(System::nanoTime, EventLogger::tell);

  /// Created on the first send to a peer that accepts compressed frames.
  private @Nullable FrameCompressor packer;

  /// The targets of effects that involve peers.
  record Network(QuicTransport transport, SyncSessions sessions, Bootstrap bootstrap) {}

  /// The targets of effects that involve the database.
  record Storage(Store store, LocalChangePublisher publisher, RetiredDatabases retired) {}

  Driver(Network network, Storage storage, ChangeApplier applier, Inbox inbox) {
    this.transport = network.transport();
    this.sessions = network.sessions();
    this.bootstrap = network.bootstrap();
    this.store = storage.store();
    this.producer = storage.publisher();
    this.former = storage.retired();
    this.applier = applier;
    this.inbox = inbox;
  }

  @Override
  public void accept(Effect effect) {
    switch (effect) {
      case Effect.Send(var to, Message.SwimPacket packet) ->
          transport.sendDatagram(Addresses.socket(to), MessageCodec.encode(packet));
      case Effect.Send(var to, Message.Push push) -> push(to, push);
      case Effect.Apply(var batch) -> applier.apply(batch);
      case Effect.OpenSync(var id, var to, var first) -> sessions.open(id, to, first);
      case Effect.SendSync(var id, var message) -> sessions.send(id, message);
      case Effect.Serve(var id, var needs) -> sessions.serve(id, needs);
      case Effect.GiveSnapshot(var id) -> sessions.giveSnapshot(id);
      case Effect.TakeSnapshot(var id, var bytes) -> sessions.takeSnapshot(id, bytes);
      case Effect.GrantSync(var id, var bytes) -> sessions.grant(id, bytes);
      case Effect.CloseSync(var id, var end) -> sessions.close(id, end);
      case Effect.ProduceAgain(var own) -> producer.again(own);
      case Effect.ResolveBootstrap _ ->
          Thread.ofVirtual().name("bootstrap").start(() -> tell(bootstrap.resolve()));
      case Effect.Remember(var members) ->
          Thread.ofVirtual().name("save-members").start(() -> remember(members));
      case Effect.KeepStanding(var standing) ->
          Thread.ofVirtual().name("save-gc-state").start(() -> keep(standing));
      case Effect.Forget(var before) -> store.forget(before);
      case Effect.BeginLives(var from) ->
          Thread.ofVirtual().name("raise-causal-length").start(() -> beginLives(from));
      case Effect.Joined _ ->
          Thread.ofPlatform().name("replay-writes").start(() -> former.writeAgain(store));
      case Effect.Announce(var event) -> {
        announcer.tell(event);
        if (event instanceof Event.ClockBehind(var peer, var by)) {
          applier.lag().behind(peer, by);
        } else if (event instanceof Event.MemberUp) {
          producer.peerIsUp();
        }
      }
      case Effect.StartTimer _, Effect.StopTimer _ ->
          throw new IllegalArgumentException("timer effects must be handled by the event loop");
    }
  }

  /// Sends a broadcast message. A relayed message was within the size limit as its origin encoded
  /// it, but may exceed the limit with a different sender and a different order of names. Its
  /// changes are then left to sync, which splits them into new chunks.
  private void push(NodeAddress to, Message.Push push) {
    byte[] frame;
    try {
      frame = MessageCodec.encode(push);
    } catch (IllegalArgumentException tooLarge) {
      LOG.log(
          Level.WARNING,
          "broadcast message is too large to send; the peer will receive its changes through sync to={0} reason={1}",
          to,
          tooLarge.getMessage());
      return;
    }
    InetSocketAddress address = Addresses.socket(to);
    transport.sendUni(address, transport.takesPacked(address) ? packed(frame) : frame);
  }

  private byte[] packed(byte[] frame) {
    if (packer == null) {
      packer = new FrameCompressor();
    }
    return packer.pack(frame);
  }

  /// Must be called after the event loop has ended.
  @Override
  public void close() {
    if (packer != null) {
      packer.close();
    }
  }

  private void remember(List<RememberedMember> members) {
    try {
      store.remember(members);
    } catch (StoreException failure) {
      LOG.log(Level.WARNING, "cannot save the member list reason={0}", failure.getMessage());
    }
  }

  private void keep(TombstoneGcState standing) {
    try {
      store.keep(standing);
    } catch (StoreException failure) {
      LOG.log(
          Level.WARNING,
          "cannot save the tombstone GC state reason={0}",
          failure.getMessage());
    }
  }

  private void beginLives(long from) {
    try {
      tell(new Input.LivesBegin(store.beginLives(from)));
    } catch (StoreException failure) { // the next sync triggers a retry
      LOG.log(Level.WARNING, "cannot raise the initial causal length, so the node has not joined yet; the next sync will retry reason={0}", failure.getMessage());
    }
  }

  private void tell(Input input) {
    try {
      inbox.put(new Inbox.Item.ForNode(input));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
