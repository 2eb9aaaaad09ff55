package dev.verdigris.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The route to a dialed peer. It opens a tunnel when the peer does not respond, and closes it with
/// the first UDP packet from the peer. To elicit that one, every packet is also sent over UDP, or one
/// every few seconds once UDP is reported as blocked.
///
/// Neither QUIC's nor TCP's exponential backoff may delay the first packet after an outage. So while
/// the peer is silent, the latest packet is repeated at a fixed interval, and a silent tunnel is
/// replaced. None of this affects failure detection, which counts only the packets that QUIC has
/// authenticated. Confined to the socket's event loop.
final class OutboundRoute extends Route {
  /// With two round trips added, this is time for QUIC to retransmit three times, and ends before a
  /// probe times out.
  private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// Applies while the round-trip time is unknown.
  private static final long DIAL_RESPONSE_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /// The response timeouts in which a tunnel must deliver a packet, and between two attempts to open
  /// one.
  private static final int TUNNEL_TIMEOUTS = 4;

  /// UDP is reported as blocked when a tunnel delivers [#BLOCKED_PACKETS] after this time. A peer
  /// that was merely slow has responded over UDP by then.
  private static final long BLOCKED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int BLOCKED_PACKETS = 8;

  /// How often a packet tests whether UDP is still blocked.
  private static final long UDP_TEST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final TransportContext context;

  /// The tunnel that is open or connecting.
  private @Nullable DialedTunnel dialed;

  private @Nullable Future<?> timer;
  private long timeoutNanos;
  private int timeouts;
  private long lastUdpNanos;

  /// Whether a UDP packet has arrived since the last dial began.
  private boolean hasReceivedUdp;

  OutboundRoute(TransportContext context, Routes routes, InetSocketAddress peer) {
    super(routes, peer);
    this.context = context;
  }

  /// Records that the first packet of a handshake is about to be sent.
  void onDial() {
    hasReceivedUdp = false;
    expectResponse(0);
  }

  /// Records that a packet was sent that the peer must acknowledge.
  ///
  /// @param rttNanos 0 if it is unknown
  void expectResponse(long rttNanos) {
    if (timer == null) {
      timeoutNanos =
          rttNanos == 0 ? DIAL_RESPONSE_TIMEOUT_NANOS : RESPONSE_TIMEOUT_NANOS + 2 * rttNanos;
      timeouts = 0;
      startTimer();
    }
  }

  boolean isAwaitingResponse() {
    return timer != null;
  }

  @Override
  void onUdpPacket() {
    hasReceivedUdp = true;
    stopTimer();
    closeTunnel();
  }

  @Override
  boolean tryAcquireUdp() {
    long now = System.nanoTime();
    if (dialed != null && dialed.isUdpBlocked() && now - lastUdpNanos < UDP_TEST_INTERVAL_NANOS) {
      return false;
    }
    lastUdpNanos = now;
    return true;
  }

  /// A path that drops the 1,200 bytes of a handshake cannot carry QUIC. If smaller packets got a response
  /// there, the tunnel would close, and all larger messages would stall.
  @Override
  int udpBytesMin() {
    return hasTunnel() && !hasReceivedUdp ? TransportConfig.MTU_BYTES_MIN : 0;
  }

  @Override
  void onUnused() {
    stopTimer();
    closeTunnel();
  }

  private void startTimer() {
    timer =
        routes().socket().eventLoop().schedule(this::onTimeout, timeoutNanos, TimeUnit.NANOSECONDS);
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void onTimeout() {
    if (!routes().socket().isOpen()) {
      return;
    }
    repeatLatestOverUdp();
    boolean isFirstAttempt = timeouts == 0 && dialed == null;
    if (isFirstAttempt || timeouts == TUNNEL_TIMEOUTS) {
      closeTunnel();
      openTunnel();
      timeouts = 0;
    }
    timeouts++;
    startTimer();
  }

  private void openTunnel() {
    var local = (InetSocketAddress) routes().socket().localAddress();
    var tunnel = new DialedTunnel(local.getPort());
    dialed = tunnel;
    var _ =
        new Bootstrap()
            .group(routes().socket().eventLoop())
            .channel(NioSocketChannel.class)
            .disableResolver()
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    tunnel.install(channel);
                  }
                })
            .connect(
                remote(),
                local.getAddress().isAnyLocalAddress()
                    ? null
                    : new InetSocketAddress(local.getAddress(), 0));
  }

  private void closeTunnel() {
    DialedTunnel tunnel = dialed;
    if (tunnel != null) {
      tunnel.onClosed();
      tunnel.close();
    }
  }

  private final class DialedTunnel extends Tunnel {
    private final int udpPort;
    private boolean hasReceived;
    private long firstReceivedNanos;
    private int latePackets;

    DialedTunnel(int udpPort) {
      this.udpPort = udpPort;
    }

    boolean isUdpBlocked() {
      return latePackets == BLOCKED_PACKETS;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      if (dialed != this) {
        close();
        return;
      }
      context.counters().tunnelsOpened.increment();
      sendPreface(udpPort);
      attach(this);
    }

    @Override
    void onFrame(ByteBuf packet) {
      stopTimer();
      long now = System.nanoTime();
      if (!hasReceived) {
        hasReceived = true;
        firstReceivedNanos = now;
      } else if (!isUdpBlocked() && now - firstReceivedNanos >= BLOCKED_AFTER_NANOS) {
        latePackets++;
        if (isUdpBlocked()) {
          context.udpBlocked().add(remote());
        }
      }
      routes().inject(remote(), packet);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
      routes().completeInjection();
    }

    @Override
    void onClosed() {
      detach(this);
      if (dialed == this) {
        dialed = null;
        context.udpBlocked().remove(remote());
      }
    }
  }
}
