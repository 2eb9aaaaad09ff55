package dev.verdigris.component.sockets;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;

/// Keeps listening sockets open after their channels are closed, so that clients wait during a restart
/// instead of being refused. Thread-safe.
public interface SocketStore {
  /// The length of the operating system's queue of connections waiting to be accepted.
  int ACCEPT_BACKLOG = 4_096;

  /// Keeps nothing.
  SocketStore NONE =
      new SocketStore() {
        @Override
        public InetSocketAddress bind(NetworkChannel channel, InetSocketAddress address)
            throws IOException {
          if (channel instanceof ServerSocketChannel listener) {
            listener.bind(address, ACCEPT_BACKLOG);
          } else {
            channel.bind(address);
          }
          return (InetSocketAddress) channel.getLocalAddress();
        }

        @Override
        public void releaseUnused() {}

        @Override
        public void releaseUnusedAt(InetSocketAddress address) {}
      };

  /// Binds a new TCP server channel or UDP channel, which is not registered with a selector yet. If a
  /// socket for the address was kept, the channel continues with that socket and its queue.
  ///
  /// @return the bound address, with its actual port. The channel itself may report another port
  InetSocketAddress bind(NetworkChannel channel, InetSocketAddress address) throws IOException;

  /// Closes the kept sockets that no open channel uses, so that their clients are refused.
  void releaseUnused();

  /// Like [#releaseUnused], for one address.
  void releaseUnusedAt(InetSocketAddress address);
}
