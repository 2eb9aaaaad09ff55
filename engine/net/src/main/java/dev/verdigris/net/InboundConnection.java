package dev.verdigris.net;

import dev.verdigris.net.MalformedFrameException.Reason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One connection that a peer opened. This node reads from it, and writes only on the bidirectional
/// streams that the peer opened.
///
/// After the handshake it sends a one-byte greeting on a separate stream. A TLS 1.3 client
/// completes its handshake before the server has validated the client's certificate (RFC 8446
/// section 2), so the greeting is how the peer learns that it was accepted. Confined to the
/// connection's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
final class InboundConnection extends ChannelInboundHandlerAdapter {
  /// The greeting: the version of this transport's framing.
  static final byte GREETING = 1;

  /// The first byte of a keep-alive datagram, which only elicits an acknowledgement.
  static final byte DATAGRAM_KEEP_ALIVE = 0;

  /// The first byte of a datagram whose remaining bytes go to the handler.
  static final byte DATAGRAM_PAYLOAD = 1;

  /// A connection is closed after this many rejected streams, because each one retains some memory
  /// until the connection ends.
  static final int REJECTED_STREAMS_MAX = 128;

  private final TransportContext context;
  private final InboundConnections inbound;
  private final ByteBudget budget;
  private final long number;
  private @Nullable QuicChannel channel;
  private @Nullable InetSocketAddress from;
  private boolean established;
  private boolean failureLogged;
  private int rejectedStreams;

  InboundConnection(TransportContext context, InboundConnections inbound) {
    this.context = context;
    this.inbound = inbound;
    this.budget = new ByteBudget(context.limits().unfinishedBytes());
    this.number = inbound.nextNumber();
  }

  ByteBudget budget() {
    return budget;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    var quic = (QuicChannel) ctx.channel();
    channel = quic;
    if (!inbound.admit(quic)) {
      CloseCode.closeNow(quic, CloseCode.TOO_MANY_CONNECTIONS, "too many connections");
      return;
    }
    SocketAddress sender = quic.remoteSocketAddress();
    // not every connection becomes active
    quic.closeFuture().addListener(_ -> closed(quic, sender));
    ctx.channel()
        .eventLoop()
        .schedule(
            () -> {
              if (!established) {
                ctx.close();
              }
            },
            context.times().connectTimeout().toNanos(),
            TimeUnit.NANOSECONDS);
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    var quic = (QuicChannel) ctx.channel();
    if (!(quic.remoteSocketAddress() instanceof InetSocketAddress address)) {
      ctx.close();
      return;
    }
    if (closeIfUntrusted(quic)) {
      return;
    }
    from = address;
    established = true;
    quic.createStream(QuicStreamType.UNIDIRECTIONAL, OutboundStreamHandler.INSTANCE)
        .addListener(
            opened -> {
              if (opened.isSuccess()) {
                var greeting = Unpooled.directBuffer(1).writeByte(GREETING);
                ((QuicStreamChannel) opened.getNow())
                    .writeAndFlush(new DefaultQuicStreamFrame(greeting, true));
              }
            });
    ctx.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (!(message instanceof ByteBuf datagram)) {
      ctx.fireChannelRead(message); // new streams are accepted at the end of the pipeline
      return;
    }
    try {
      if (from != null && datagram.isReadable() && datagram.readByte() == DATAGRAM_PAYLOAD) {
        byte[] payload = new byte[datagram.readableBytes()];
        datagram.readBytes(payload);
        deliver(from, payload);
      }
      // Other datagram types are keep-alives or come from a later release, and are ignored.
    } finally {
      datagram.release();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    failureLogged = true;
    SocketAddress sender = ((QuicChannel) ctx.channel()).remoteSocketAddress();
    context
        .log()
        .warn(
            "inbound connection failed from="
                + sender
                + " established="
                + established
                + " reason="
                + cause);
  }

  /// Applies the current CAs and revocation lists. A connection that is still in its handshake is
  /// checked when it becomes active.
  void revalidate() {
    if (established && channel != null) {
      closeIfUntrusted(channel);
    }
  }

  private boolean closeIfUntrusted(QuicChannel quic) {
    String objection = context.trust().policy().objectionToClient(quic);
    if (objection == null) {
      return false;
    }
    from = null; // nothing more is delivered
    failureLogged = true;
    SocketAddress sender = quic.remoteSocketAddress();
    CloseCode.closeNow(quic, CloseCode.CERTIFICATE_REJECTED, "certificate rejected");
    context.log().warn(LoggingTrustManager.REJECTED + "from=" + sender + " reason=" + objection);
    return true;
  }

  /// Returns whether data from this connection may still be delivered.
  boolean isTrusted() {
    return from != null;
  }

  /// Sets up a stream that the peer opened.
  void accept(QuicStreamChannel stream) {
    context.counters().trackOpenStream(stream);
    if (from == null) {
      stream.close();
    } else if (stream.type() == QuicStreamType.UNIDIRECTIONAL) {
      stream.config().setReadFrames(true);
      DelayedAcks acks = stream.parent().parent().pipeline().get(DelayedAcks.class);
      stream.pipeline().addLast(new UniReader(context, this, from, acks));
    } else {
      inbound.serveBiStream(stream, from, budget);
    }
  }

  /// Rejects one stream without affecting the others.
  void reject(QuicStreamChannel stream, MalformedFrameException malformed) {
    if (from != null) {
      context.reportMalformed(from, malformed);
    }
    stream.shutdownInput(CloseCode.MALFORMED, stream.newPromise()).addListener(_ -> stream.close());
    rejectedStreams++;
    if (rejectedStreams > REJECTED_STREAMS_MAX && channel != null) {
      CloseCode.closeNow(channel, CloseCode.MALFORMED, "too many malformed streams");
    }
  }

  private void closed(QuicChannel quic, @Nullable SocketAddress sender) {
    if (!established) {
      context.counters().handshakesFailed.increment();
    }
    if (!established && !failureLogged) {
      context
          .log()
          .warn(
              "peer abandoned the handshake from="
                  + sender
                  + "; it stopped, or it rejected this node's certificate (see its log)");
    }
    inbound.remove(quic);
  }

  private void deliver(InetSocketAddress sender, byte[] payload) {
    context.counters().datagramsReceived.increment();
    try {
      if (payload.length == 0) {
        throw new MalformedFrameException(Reason.EMPTY, "empty datagram");
      }
      context.handler().datagram(sender, number, payload);
    } catch (MalformedFrameException malformed) {
      context.reportMalformed(sender, malformed);
    } catch (RuntimeException | Error bug) {
      TransportContext.reportBug(bug);
    }
  }
}
