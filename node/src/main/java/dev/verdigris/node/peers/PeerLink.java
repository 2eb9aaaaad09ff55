package dev.verdigris.node.peers;

import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.MalformedFrameException;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TransportHandler;
import dev.verdigris.net.Unreachable;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.HealthCodec;
import dev.verdigris.wire.MessageCodec;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Converts frames from peers into inputs for the event loop.
public final class PeerLink implements TransportHandler {
  private static final System.Logger LOG = System.getLogger(PeerLink.class.getName());

  private final Inbox inbox;
  private final PeerRestartDetector restartDetector = new PeerRestartDetector();
  private final RejectedPeerFilter rejectedPeers = new RejectedPeerFilter();
  private volatile @Nullable SyncSessions sessions;
  private volatile @Nullable QuicTransport transport;
  private volatile @Nullable Consumer<HealthPacket> healthReceiver;
  private volatile @Nullable RecordRelay relay;

  public PeerLink(Inbox inbox) {
    this.inbox = inbox;
  }

  /// Connects this handler to the transport. Bidirectional streams are rejected until this is
  /// called.
  public void attach(QuicTransport quicTransport, SyncSessions syncSessions) {
    transport = quicTransport;
    sessions = syncSessions;
  }

  /// Sets the receiver of relayed records, which are ignored until then.
  public void setRelay(RecordRelay receiver) {
    relay = receiver;
  }

  /// Sets the receiver of health packets, which are ignored until then.
  public void setHealthReceiver(Consumer<HealthPacket> receiver) {
    healthReceiver = receiver;
  }

  @Override
  public void datagram(InetSocketAddress from, long connection, byte[] payload)
      throws MalformedFrameException {
    if (HealthCodec.isHealthPacket(payload)) {
      receiveHealth(from, payload);
    } else if (receive(payload, true) instanceof Message.SwimPacket packet) {
      rejectedPeers.recordSender(from, Addresses.socket(packet.sender().address()));
      onPeerPacket(packet, from, connection);
      inbox.offerMembership(new Input.Received(packet));
    }
  }

  @Override
  public boolean acceptsUniFrame(int bytes) {
    return !LargeRowLimits.isLarge(bytes);
  }

  @Override
  public void uniFrame(InetSocketAddress from, byte[] frame) throws MalformedFrameException {
    if (isRejected(from) || LargeRowLimits.isLarge(FrameCompressor.decompressedBytes(frame))) {
      return;
    }
    RecordRelay currentRelay = relay;
    if (currentRelay != null && RecordRelay.accepts(frame)) {
      currentRelay.receive(frame);
      return;
    }
    Message message = receive(frame, false);
    if (message != null) {
      inbox.offer(new Input.Received(message));
    }
  }

  private void receiveHealth(InetSocketAddress from, byte[] payload)
      throws MalformedFrameException {
    Consumer<HealthPacket> receiver = healthReceiver;
    if (receiver == null || isRejected(from)) {
      return;
    }
    try {
      HealthPacket packet = HealthCodec.decode(payload);
      if (packet != null) {
        receiver.accept(packet);
      }
    } catch (MalformedMessageException malformed) {
      throw new MalformedFrameException(String.valueOf(malformed.getMessage()));
    }
  }

  private boolean isRejected(InetSocketAddress from) {
    QuicTransport currentTransport = transport;
    return currentTransport != null && rejectedPeers.blocks(from, currentTransport);
  }

  /// Decodes a frame. A message on the wrong transport channel is treated as malformed.
  ///
  /// @return null if the message type belongs to a newer protocol version
  private static @Nullable Message receive(byte[] frame, boolean isDatagram)
      throws MalformedFrameException {
    try {
      return switch (MessageCodec.decode(
          FrameCompressor.decompress(frame, WireFormat.PUSH_BYTES_MAX))) {
        case Decoded.Known<Message>(var message, _) -> {
          if (isDatagram != (message instanceof Message.SwimPacket)) {
            throw new MalformedFrameException("message received on the wrong transport channel");
          }
          yield message;
        }
        case Decoded.Unknown<Message>(var kind) -> {
          LOG.log(Level.DEBUG, "ignored a message of an unknown type kind={0}", kind);
          yield null;
        }
      };
    } catch (MalformedMessageException malformed) {
      throw new MalformedFrameException(String.valueOf(malformed.getMessage()));
    }
  }

  /// A packet proves that its sender is up, so the next message to it need not wait for the
  /// reconnect backoff. If the sender has restarted, the existing connection is dead and is
  /// replaced, unless the packet arrived on it.
  private void onPeerPacket(Message.SwimPacket packet, InetSocketAddress from, long connection) {
    QuicTransport currentTransport = transport;
    if (currentTransport == null) {
      return;
    }
    InetSocketAddress address = Addresses.socket(packet.sender().address());
    if (restartDetector.hasRestarted(packet.sender(), connection) && !from.equals(address)) {
      currentTransport.onPeerRestarted(address);
    } else {
      currentTransport.retryNow(address);
    }
  }

  @Override
  public void biStream(InetSocketAddress from, BiStream stream)
      throws MalformedFrameException, IOException, InterruptedException {
    SyncSessions currentSessions = sessions;
    if (currentSessions != null && !isRejected(from)) {
      currentSessions.accept(stream);
    }
  }

  @Override
  public void reachable(InetSocketAddress address) {
    inbox.offerMembership(new Input.Connected(Addresses.of(address)));
  }

  @Override
  public void unreachable(InetSocketAddress address, Unreachable failure) {
    LOG.log(
        Level.DEBUG,
        "connection to peer failed address={0} reason={1} detail={2}",
        address,
        failure.reason(),
        failure.detail());
    inbox.offerMembership(new Input.ConnectionFailed(Addresses.of(address), describe(failure)));
  }

  private static String describe(Unreachable failure) {
    return switch (failure.reason()) {
      case NO_ANSWER ->
          "no response; check that the node is running and that UDP and TCP traffic is allowed";
      case BAD_CERTIFICATE ->
          "this node rejected the peer's certificate; see certificate-refused in this node's log";
      case SLOW_HANDSHAKE ->
          "the peer responded, but the handshake timed out; check both hosts' CPU load and packet"
              + " loss";
      case REFUSED -> failure.detail();
      case SILENT -> "the peer stopped responding";
      case LOCAL -> "this node cannot send to that address: " + failure.detail();
    };
  }
}
