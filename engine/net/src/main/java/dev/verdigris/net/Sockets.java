package dev.verdigris.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import jdk.net.ExtendedSocketOptions;

/// Opens UDP sockets for QUIC.
final class Sockets {
  private static final int SOCKET_BUFFER_BYTES = 4 << 20;

  /// The packets read per socket readiness event. Under CPU pressure these events are rare; with
  /// one packet per event, the others would wait in the socket buffer for up to seconds.
  static final int PACKETS_PER_READ_MAX = 64;

  private static final ChannelOption<Boolean> DONT_FRAGMENT =
      NioChannelOption.of(ExtendedSocketOptions.IP_DONTFRAGMENT);

  private Sockets() {}

  /// @param handlers in pipeline order; the last one is the codec
  /// @throws IOException if the address cannot be bound
  static Channel bind(
      EventLoopGroup loops,
      InetSocketAddress address,
      TransportConfig config,
      ChannelHandler... handlers)
      throws IOException, InterruptedException {
    var bootstrap =
        new Bootstrap()
            .group(loops)
            .channel(NioDatagramChannel.class)
            .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
            .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES)
            .option(
                ChannelOption.RECVBUF_ALLOCATOR, new ResizableAllocator(config.receivedBytesMax()))
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel socket) {
                    socket.pipeline().addLast(handlers);
                  }
                });
    if (forbidsFragmentation(config)) {
      bootstrap.option(DONT_FRAGMENT, true);
    }
    var bound = bootstrap.bind(address).await();
    if (!bound.isSuccess()) {
      throw new IOException(
          "cannot bind UDP "
              + address
              + ": "
              + FailureReason.of(bound.cause())
              + "; check gossip.bind_addr and, if it is set, gossip.client_addr",
          bound.cause());
    }
    return bound.channel();
  }

  /// Applies `config` to an open socket and replaces its codec. The old codec closes its
  /// connections.
  static void reconfigure(Channel socket, TransportConfig config, ChannelHandler codec) {
    socket
        .eventLoop()
        .execute(() -> {
          ChannelHandler oldCodec = socket.pipeline().last();
          if (oldCodec == null) {
            return; // the socket was closed
          }
          if (socket.config().getRecvByteBufAllocator() instanceof ResizableAllocator buffers) {
            buffers.bytes = config.receivedBytesMax();
          }
          socket.config().setOption(DONT_FRAGMENT, forbidsFragmentation(config));
          socket.pipeline().replace(oldCodec, null, codec);
        });
  }

  /// Returns whether IP fragmentation must be disabled, which path MTU discovery requires. If the
  /// local host rejects a packet for its size, only that packet fails, and QUIC treats it as lost.
  private static boolean forbidsFragmentation(TransportConfig config) {
    return config.maxMtuBytes() == 0;
  }

  /// A receive buffer allocator whose size can change, because a socket requests its allocator only
  /// once.
  private static final class ResizableAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    private volatile int bytes;

    ResizableAllocator(int bytes) {
      // replacing Netty's allocator also discards its default for this
      super(PACKETS_PER_READ_MAX);
      this.bytes = bytes;
    }

    @Override
    @SuppressWarnings("deprecation") // no other handle type can be overridden
    public Handle newHandle() {
      return new MaxMessageHandle() {
        @Override
        public int guess() {
          return bytes;
        }
      };
    }
  }
}
