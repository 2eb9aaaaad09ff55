package dev.verdigris.bench.crowd;

import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.MalformedFrameException;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TransportConfig;
import dev.verdigris.net.TransportHandler;
import dev.verdigris.net.TransportStats;
import dev.verdigris.net.Unreachable;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.HealthCodec;
import dev.verdigris.wire.MessageCodec;
import dev.verdigris.wire.VerifyCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A member's real transport, which exchanges messages only with the agent. Thread-safe.
final class AgentLink implements TransportHandler, AutoCloseable {
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);

  private final Crowd crowd;
  private final QuicTransport transport;
  private volatile @Nullable Member member;
  private volatile boolean isFrozen;

  /// The agent's latest generation, and the connection on which it was last seen.
  private @Nullable Timestamp agentGeneration;

  private long agentConnection;

  AgentLink(Crowd crowd, TlsIdentity tls) throws IOException, InterruptedException {
    this.crowd = crowd;
    transport =
        QuicTransport.start(
            TransportConfig.at(new InetSocketAddress(Crowd.LOOPBACK, 0)), tls, this);
    transport.filterPackets((_, _) -> !isCutOff());
  }

  /// Must be called before the agent starts.
  void attach(Member receiver) {
    member = receiver;
  }

  NodeAddress address() {
    return Addresses.of(transport.localAddress());
  }

  boolean isFrozen() {
    return isFrozen;
  }

  /// While the member is frozen, its transport drops all packets.
  void setFrozen(boolean frozen) {
    isFrozen = frozen;
  }

  private boolean isCutOff() {
    return isFrozen || crowd.isPartitioned();
  }

  long connections() {
    TransportStats stats = transport.stats();
    return stats.openOutgoing() + stats.openInbound();
  }

  void send(Message message) {
    if (message instanceof Message.SwimPacket packet) {
      sendDatagram(MessageCodec.encode(message), packet.body().isResponse());
    } else if (!isCutOff()) {
      transport.sendUni(crowd.agentSocket, MessageCodec.encode(message));
    }
  }

  void send(HealthPacket packet) {
    sendDatagram(HealthCodec.encode(packet), packet.body().isResponse());
  }

  private void sendDatagram(byte[] payload, boolean isResponse) {
    if (isCutOff()) {
      return;
    }
    if (isResponse) {
      transport.sendResponse(crowd.agentSocket, payload);
    } else {
      transport.sendDatagram(crowd.agentSocket, payload);
    }
  }

  /// Opens a stream to the agent. Blocks, and is meant for a virtual thread.
  BiStream open() throws IOException, InterruptedException {
    if (isCutOff()) {
      Thread.sleep(OPEN_TIMEOUT);
      throw new IOException("the agent is partitioned");
    }
    return transport.openBi(crowd.agentSocket, OPEN_TIMEOUT);
  }

  @Override
  public void datagram(InetSocketAddress from, long connection, byte[] payload)
      throws MalformedFrameException {
    try {
      if (HealthCodec.isHealthPacket(payload)) {
        HealthPacket packet = HealthCodec.decode(payload);
        if (packet != null) {
          deliver(receiver -> receiver.health.receiveFromAgent(packet));
        }
      } else if (MessageCodec.decode(payload)
          instanceof Decoded.Known<Message>(Message.SwimPacket packet, _)) {
        onAgentAlive(packet.sender().generation(), connection);
        deliver(receiver -> receiver.receiveFromAgent(packet));
      }
    } catch (MalformedMessageException malformed) {
      throw new MalformedFrameException(String.valueOf(malformed.getMessage()));
    }
  }

  /// As on a real node, a packet ends the backoff, and one from a new process replaces the connection.
  private synchronized void onAgentAlive(Timestamp generation, long connection) {
    if (agentGeneration != null
        && generation.isAfter(agentGeneration)
        && connection != agentConnection) {
      transport.onPeerRestarted(crowd.agentSocket);
    } else {
      transport.retryNow(crowd.agentSocket);
    }
    agentGeneration = generation;
    agentConnection = connection;
  }

  @Override
  public void uniFrame(InetSocketAddress from, byte[] frame) throws MalformedFrameException {
    try {
      if (MessageCodec.decode(frame) instanceof Decoded.Known<Message>(var message, _)) {
        deliver(receiver -> receiver.receiveFromAgent(message));
      }
    } catch (MalformedMessageException malformed) {
      throw new MalformedFrameException(String.valueOf(malformed.getMessage()));
    }
  }

  /// Serves a sync. A comparison of rows is reset, because members have none.
  @Override
  public void biStream(InetSocketAddress from, BiStream stream)
      throws IOException, InterruptedException {
    if (SyncStream.readFirst(stream) instanceof SyncMessage.Start start
        && start.digest() != VerifyCodec.START_DIGEST
        && !isCutOff()) {
      Member receiver = Objects.requireNonNull(member);
      crowd.loop.call(() -> receiver.acceptSync(start)).run(stream);
    }
  }

  @Override
  public void reachable(InetSocketAddress address) {
    deliver(receiver -> receiver.handle(new Input.Connected(crowd.agentAddress)));
  }

  @Override
  public void unreachable(InetSocketAddress address, Unreachable cause) {
    var failure = new Input.ConnectionFailed(crowd.agentAddress, cause.detail());
    deliver(receiver -> receiver.handle(failure));
  }

  private void deliver(Consumer<Member> delivery) {
    Member receiver = member;
    if (receiver != null && !isCutOff()) {
      crowd.loop.execute(() -> delivery.accept(receiver));
    }
  }

  @Override
  public void close() {
    transport.close();
  }
}
