package dev.verdigris.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A tunnel that a peer opened. Unless it carries an authenticated QUIC connection, it is closed
/// after a timeout or a number of bytes. Confined to the listening socket's event loop.
final class AcceptedTunnel extends Tunnel {
  /// Enough for the replayed packets and a handshake with long certificate chains.
  static final int UNAUTHENTICATED_BYTES_MAX = 64 << 10;

  private final Routes routes;
  private final InetAddress host;
  private final Duration timeout;
  private @Nullable Runnable onAuthenticated;
  private @Nullable InboundRoute route;
  private @Nullable Future<?> timer;
  private int unauthenticatedBytes;

  /// @param onAuthenticated runs at most once
  AcceptedTunnel(Routes routes, InetAddress host, Duration timeout, Runnable onAuthenticated) {
    this.routes = routes;
    this.host = host;
    this.timeout = timeout;
    this.onAuthenticated = onAuthenticated;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    timer =
        ctx.executor()
            .scheduleWithFixedDelay(
                () -> {
                  if (!isAuthenticated()) {
                    close();
                  }
                },
                timeout.toNanos(),
                timeout.toNanos(),
                TimeUnit.NANOSECONDS);
  }

  @Override
  void onFrame(ByteBuf frame) {
    InboundRoute known = route;
    if (known == null) {
      readPreface(frame);
      return;
    }
    if (!isAuthenticated()) {
      unauthenticatedBytes += Short.BYTES + frame.readableBytes();
    } else if (onAuthenticated != null) {
      onAuthenticated.run();
      onAuthenticated = null;
    }
    if (unauthenticatedBytes > UNAUTHENTICATED_BYTES_MAX) {
      close();
    } else {
      routes.inject(known.remote(), frame);
    }
  }

  private void readPreface(ByteBuf frame) {
    if (frame.readableBytes() < Short.BYTES) {
      close();
      return;
    }
    InboundRoute claimed =
        routes.acquireInbound(new InetSocketAddress(host, frame.readUnsignedShort()));
    route = claimed;
    claimed.accept(this);
  }

  private boolean isAuthenticated() {
    return route != null && route.isAuthenticated() && routes.socket().isOpen();
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    routes.completeInjection();
  }

  @Override
  void onClosed() {
    if (timer != null) {
      timer.cancel(false);
    }
    InboundRoute known = route;
    if (known != null) {
      known.detach(this);
      known.release();
    }
  }
}
