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

  /// Packets taken at one look at a socket. Where the processor is short, looks are rare: with
  /// one packet at each, the others wait in the socket's buffer, seconds in the end.
  static final int PACKETS_AT_A_LOOK_MAX = 64;

  private static final ChannelOption<Boolean> DONT_FRAGMENT =
      NioChannelOption.of(ExtendedSocketOptions.IP_DONTFRAGMENT);

  private Sockets() {}

  /// @param handlers in the order in which they read; the last is the codec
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
            .option(ChannelOption.RECVBUF_ALLOCATOR, new Buffers(config.receivedBytesMax()))
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel socket) {
                    socket.pipeline().addLast(handlers);
                  }
                });
    if (isWhole(config)) {
      bootstrap.option(DONT_FRAGMENT, true);
    }
    var bound = bootstrap.bind(address).await();
    if (!bound.isSuccess()) {
      throw new IOException(
          "cannot bind UDP " + address + ": " + bound.cause().getMessage(), bound.cause());
    }
    return bound.channel();
  }

  /// Has an open socket go on as `config` says now, with a new codec. The former one closes its
  /// connections.
  static void reuse(Channel socket, TransportConfig config, ChannelHandler codec) {
    socket
        .eventLoop()
        .execute(
            () -> {
              ChannelHandler former = socket.pipeline().last();
              if (former == null) {
                return; // it was closed
              }
              if (socket.config().getRecvByteBufAllocator() instanceof Buffers buffers) {
                buffers.bytes = config.receivedBytesMax();
              }
              socket.config().setOption(DONT_FRAGMENT, isWhole(config));
              socket.pipeline().replace(former, null, codec);
            });
  }

  /// Whether packets may not be cut up on their way. Else QUIC never learns what a path carries.
  /// A packet that our own side refuses for its size fails alone: QUIC takes it for lost.
  private static boolean isWhole(TransportConfig config) {
    return config.maxMtuBytes() == 0;
  }

  /// For packets of a size that may change; the socket asks for its allocator only once.
  private static final class Buffers extends DefaultMaxMessagesRecvByteBufAllocator {
    private volatile int bytes;

    Buffers(int bytes) {
      super(PACKETS_AT_A_LOOK_MAX); // Netty's own default is lost with its allocator
      this.bytes = bytes;
    }

    @Override
    @SuppressWarnings("deprecation") // there is no other that may be overridden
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
