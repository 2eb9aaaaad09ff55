package dev.verdigris.node.runtime;

import dev.verdigris.net.QuicTransport;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.peers.RecordRelay;
import dev.verdigris.node.transport.Addresses;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/// Connects a [RecordRelay] to its actor.
record RelayHost(NodeContext node, QuicTransport transport) implements RecordRelay.Host {
  @Override
  public InetSocketAddress address() {
    return node.gossipAddress();
  }

  @Override
  public List<InetSocketAddress> peers() {
    try {
      return node.members().stream()
          .filter(each -> each.liveness().isActive())
          .map(each -> Addresses.socket(each.identity().address()))
          .toList();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return List.of();
    } catch (NodeStoppingException _) {
      return List.of();
    }
  }

  @Override
  public Map<String, String> stored(String space) {
    return node.store().protectedRecords().read(space);
  }

  @Override
  public boolean isUnableToApply() {
    return node.isUnableToApply();
  }

  @Override
  public void send(InetSocketAddress to, byte[] frame) {
    transport.sendUni(to, frame);
  }
}
