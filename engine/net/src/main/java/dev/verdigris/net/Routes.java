package dev.verdigris.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The [Route]s of one UDP socket. This handler lies between the socket and QUIC, and makes the
/// packets of a [Tunnel] look as if they had arrived over UDP. So a connection survives a change of
/// its route. Confined to the socket's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // the promise reports the result of a write
final class Routes extends ChannelDuplexHandler {
  private static final AttributeKey<Routes> OF_SOCKET = AttributeKey.valueOf(Routes.class, "own");

  private final TransportContext context;
  private final Map<InetSocketAddress, Route> routes = new HashMap<>();
  private @Nullable ChannelHandlerContext handlerContext;

  Routes(TransportContext context) {
    this.context = context;
  }

  /// Thread-safe.
  static Routes of(Channel socket) {
    return socket.attr(OF_SOCKET).get();
  }

  /// Returns the route from this client socket to a peer. The caller must release it.
  OutboundRoute acquireOutbound(InetSocketAddress peer) {
    return (OutboundRoute) acquire(peer, _ -> new OutboundRoute(context, this, peer));
  }

  /// Returns the route from this listening socket to a client socket. The caller must release it.
  InboundRoute acquireInbound(InetSocketAddress client) {
    return (InboundRoute) acquire(client, _ -> new InboundRoute(this, client));
  }

  private Route acquire(InetSocketAddress remote, Function<InetSocketAddress, Route> factory) {
    Route route = routes.computeIfAbsent(remote, factory);
    route.retain();
    return route;
  }

  void remove(InetSocketAddress remote) {
    routes.remove(remote);
  }

  boolean hasTunnel(@Nullable SocketAddress remote) {
    Route route = remote instanceof InetSocketAddress address ? routes.get(address) : null;
    return route != null && route.hasTunnel();
  }

  Channel socket() {
    return handlerContext().channel();
  }

  /// Passes a copy of a packet from a tunnel to QUIC.
  void inject(InetSocketAddress sender, ByteBuf packet) {
    ChannelHandlerContext ctx = handlerContext();
    if (ctx.channel().isOpen()) {
      ByteBuf copy = ctx.alloc().directBuffer(packet.readableBytes()).writeBytes(packet);
      var local = (InetSocketAddress) ctx.channel().localAddress();
      ctx.fireChannelRead(new DatagramPacket(copy, local, sender));
    }
  }

  /// Lets QUIC respond to the injected packets.
  void completeInjection() {
    handlerContext().fireChannelReadComplete();
  }

  void sendOverUdp(InetSocketAddress recipient, byte[] packet) {
    handlerContext().writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(packet), recipient));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    handlerContext = ctx;
    ctx.channel().attr(OF_SOCKET).set(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object packet) {
    Route route = routes.get(((DatagramPacket) packet).sender());
    if (route != null) {
      route.onUdpPacket();
    }
    ctx.fireChannelRead(packet);
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    var packet = (DatagramPacket) message;
    Route route = routes.get(packet.recipient());
    if (route != null && packet.content().isReadable()) {
      route.onSend(packet.content());
      if (!route.tryAcquireUdp()) {
        packet.release();
        // Not at once, because QUIC may continue to send when the promise completes.
        ctx.executor().execute(promise::trySuccess);
        return;
      }
      int padding = route.udpBytesMin() - packet.content().readableBytes();
      if (padding > 0) {
        ByteBuf padded = ctx.alloc().directBuffer(route.udpBytesMin());
        padded.writeBytes(packet.content()).writeZero(padding);
        ctx.write(packet.replace(padded), promise);
        packet.release();
        return;
      }
    }
    ctx.write(packet, promise);
  }

  private ChannelHandlerContext handlerContext() {
    return Objects.requireNonNull(handlerContext);
  }
}
