package dev.verdigris.agent;

import dev.verdigris.component.sockets.SocketStore;
import dev.verdigris.net.TcpPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;

/// Takes the gossip port from the TCP fallback if a listener needs it after the node has started:
/// because of a reload, or because its address has just appeared. Thread-safe.
record PreemptingSocketStore(SocketStore store, TcpPort gossipPort) implements SocketStore {
  @Override
  public InetSocketAddress bind(NetworkChannel channel, InetSocketAddress address)
      throws IOException {
    if (channel instanceof ServerSocketChannel) {
      gossipPort.releaseFor(address);
    }
    return store.bind(channel, address);
  }

  @Override
  public void releaseUnused() {
    store.releaseUnused();
  }

  @Override
  public void releaseUnusedAt(InetSocketAddress address) {
    store.releaseUnusedAt(address);
  }
}
