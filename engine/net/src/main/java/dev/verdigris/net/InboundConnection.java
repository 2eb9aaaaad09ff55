package dev.verdigris.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One connection that a peer opened. This node reads from it, and writes only responses: on the
/// bidirectional streams that the peer opened, and as datagrams if the peer has introduced itself.
/// Only the peer closes it when it is unused, because only the peer knows that nothing is in flight.
///
/// After the handshake it sends a one-byte greeting on a separate stream. A TLS 1.3 client
/// completes its handshake before the server has validated the client's certificate (RFC 8446
/// section 2), so the greeting is how the peer learns that it was accepted. Confined to the
/// connection's event loop, except where noted.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
final class InboundConnection extends ChannelInboundHandlerAdapter
    implements ConnectionLimiter.Evictable {
  /// The greeting: the version of this transport's framing.
  static final byte GREETING = 1;

  /// A connection is closed after this many rejected streams, because each one retains some memory
  /// until the connection ends.
  static final int REJECTED_STREAMS_MAX = 128;

  private final TransportContext context;
  private final InboundConnections inbound;
  private final ByteBudget budget;
  private final long number;
  private volatile @Nullable QuicChannel channel;
  private @Nullable InboundRoute route;
  private volatile @Nullable InetSocketAddress from;

  /// The address at which the peer says that it listens.
  private @Nullable InetSocketAddress claimed;

  /// Whether the peer would be accepted as the server at that address.
  private boolean isClaimVerified;

  private volatile long lastUsedNanos = System.nanoTime();
  private boolean hasReceivedPayload;
  private boolean isIntroduced;
  private boolean isAskedToClose;
  private boolean established;
  private boolean failureLogged;
  private int rejectedStreams;

  InboundConnection(TransportContext context, InboundConnections inbound) {
    this.context = context;
    this.inbound = inbound;
    this.budget = new ByteBudget(context.limits().unfinishedBytes());
    this.number = context.nextConnectionNumber();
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
    var sender = (InetSocketAddress) Objects.requireNonNull(quic.remoteSocketAddress());
    InboundRoute acquired = Routes.of(quic.parent()).acquireInbound(sender);
    route = acquired;
    // not every connection becomes active
    quic.closeFuture().addListener(_ -> closed(quic, acquired));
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
    BulkPacer.install(quic);
    if (route != null) {
      route.onConnectionAuthenticated();
    }
    quic.createStream(QuicStreamType.UNIDIRECTIONAL, OutboundStreamHandler.INSTANCE)
        .addListener(opened -> {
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
      if (from != null && datagram.isReadable()) {
        switch (datagram.readByte()) {
          case Datagrams.PAYLOAD -> {
            recordUse();
            updateReturnPath(from.getAddress());
            Datagrams.deliver(context, from, number, datagram);
            if (claimed != null && context.dialTimeouts().removeUnreported(claimed)) {
              Datagrams.sendSignal((QuicChannel) ctx.channel(), Datagrams.DIAL_TIMED_OUT);
            }
          }
          case Datagrams.INTRODUCTION -> onIntroduction((QuicChannel) ctx.channel(), datagram);
          default -> {} // a keep-alive, or a type of a later release
        }
      }
    } finally {
      datagram.release();
    }
  }

  private void updateReturnPath(InetAddress source) {
    if (claimed != null && isClaimVerified) {
      context.returnPaths().put(claimed, this);
    } else if (!hasReceivedPayload) {
      // If the introduction was lost, this connection may be the successor of any from that host.
      context.returnPaths().removeAllFrom(source);
    }
    hasReceivedPayload = true;
  }

  private void onIntroduction(QuicChannel quic, ByteBuf body) {
    if (!isIntroduced) {
      isIntroduced = true;
      claimed = Datagrams.readIntroduction(body);
      if (claimed != null) {
        context.dialTimeouts().clearReports(claimed);
      }
      context.connections().add(this, quic.eventLoop());
      verifyClaim(quic);
    }
  }

  /// Offers this connection for responses to the claimed address, if the peer may serve it.
  private void verifyClaim(QuicChannel quic) {
    InetSocketAddress address = claimed;
    if (address == null || from == null) {
      return;
    }
    isClaimVerified = false;
    context.returnPaths().remove(address, this);
    PeerPolicy policy = context.trust().policy();
    Consumer<Boolean> onVerdict =
        mayServe -> {
          if (mayServe && policy == context.trust().policy()) {
            isClaimVerified = true;
          }
        };
    var verdict = policy.mayClientServe(quic, from.getAddress(), address.getAddress());
    if (verdict.isDone()) {
      onVerdict.accept(verdict.join());
    } else {
      verdict.thenAcceptAsync(onVerdict, quic.eventLoop());
    }
  }

  /// Thread-safe.
  boolean isFrom(InetAddress host) {
    InetSocketAddress source = from;
    return source != null && source.getAddress().equals(host);
  }

  /// Thread-safe. Sends a datagram, or returns false if the connection has closed.
  boolean respond(byte[] payload) {
    QuicChannel quic = channel;
    if (quic == null || !quic.isActive()) {
      return false;
    }
    Datagrams.sendPayload(quic, payload, context.counters());
    return true;
  }

  void recordUse() {
    lastUsedNanos = System.nanoTime();
    QuicChannel quic = channel;
    if (isAskedToClose && quic != null && quic.isOpen()) {
      isAskedToClose = false;
      context.connections().add(this, quic.eventLoop());
    }
  }

  @Override
  public long lastUsedNanos() {
    return lastUsedNanos;
  }

  @Override
  public void evict(Duration idleMin) {
    QuicChannel quic = Objects.requireNonNull(channel);
    quic.eventLoop()
        .execute(() -> {
          isAskedToClose = true;
          context
              .connections()
              .remove(this); // until the next use shows that the peer still needs it
          Datagrams.sendSignal(quic, Datagrams.CLOSE_REQUEST);
        });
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
    if (!established) {
      // After a queued handshake step has failed, QUIC sends the TLS alert only with its next
      // event. Closing is such an event, but QUIC cannot send from within this call.
      ctx.executor().execute(ctx::close);
    }
  }

  /// Applies the current CAs and revocation lists. A connection that is still in its handshake is
  /// checked when it becomes active.
  void revalidate() {
    QuicChannel quic = channel;
    if (established && quic != null && !closeIfUntrusted(quic)) {
      verifyClaim(quic);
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
    recordUse();
    if (from == null) {
      stream.close();
    } else if (stream.type() == QuicStreamType.UNIDIRECTIONAL) {
      stream.config().setReadFrames(true);
      stream.pipeline().addLast(new UniReader(context, this, from));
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

  private void closed(QuicChannel quic, InboundRoute acquired) {
    if (established) {
      acquired.onAuthenticatedConnectionClosed();
    } else {
      context.counters().handshakesFailed.increment();
    }
    acquired.release();
    if (!established && !failureLogged) {
      context
          .log()
          .warn(
              "peer abandoned the handshake from="
                  + acquired.remote()
                  + "; it timed out, it stopped, or it rejected this node's certificate (see its"
                  + " log)");
    }
    context.connections().remove(this);
    if (claimed != null) {
      isClaimVerified = false;
      context.returnPaths().remove(claimed, this);
    }
    inbound.remove(quic);
  }
}
