package dev.verdigris.listener;

import dev.verdigris.component.sockets.SocketStore;
import io.netty.bootstrap.AbstractBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.NetworkChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Opens Netty's listening channels on the sockets of a [SocketStore]. Thread-safe.
///
/// @param mayServe until it completes, the channels read nothing, and clients wait in the operating
///     system's queue
public record ListeningChannels(SocketStore store, CompletableFuture<Void> mayServe) {
  /// @param address with its actual port
  public record Bound(Channel channel, InetSocketAddress address) {
    /// Returns when the channel is closed. The connections that it has accepted stay open.
    public void close() {
      var _ = channel.close().awaitUninterruptibly();
      // The JDK closes a registered socket only at its selector's next poll. A timer waits for
      // that.
      var _ =
          channel.eventLoop().schedule(() -> {}, 1, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
  }

  /// Binds `socket`, or closes it if that fails.
  ///
  /// @param wrap creates Netty's channel for the socket
  public <S extends NetworkChannel, C extends Channel> Bound open(
      AbstractBootstrap<?, C> bootstrap, S socket, Function<S, C> wrap, InetSocketAddress address)
      throws IOException {
    InetSocketAddress bound;
    try {
      bound = store.bind(socket, address);
    } catch (IOException failure) {
      socket.close();
      throw failure;
    } catch (UnsupportedAddressTypeException unsupported) {
      socket.close();
      throw new IOException("IPv6 is not available", unsupported);
    }
    bootstrap.channelFactory((ChannelFactory<C>) () -> wrap.apply(socket));
    bootstrap.option(ChannelOption.AUTO_READ, false);
    ChannelFuture registered = bootstrap.register().awaitUninterruptibly();
    if (!registered.isSuccess()) {
      socket.close();
      throw new IOException(registered.cause().toString(), registered.cause());
    }
    Channel channel = registered.channel();
    // As a task, this runs after the bootstrap's own task has completed the pipeline.
    var _ = mayServe.thenRunAsync(() -> channel.config().setAutoRead(true), channel.eventLoop());
    // Unless the channel is held, a client that connects from now on does not count as delayed.
    var _ = channel.eventLoop().submit(() -> {}).awaitUninterruptibly();
    return new Bound(channel, bound);
  }
}
