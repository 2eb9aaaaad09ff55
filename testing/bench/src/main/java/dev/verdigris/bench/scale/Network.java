package dev.verdigris.bench.scale;

import dev.verdigris.net.PacketFilter;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts and drops the UDP packets between nodes on loopback, at the receiving socket. Thread-safe.
///
/// A proxy would be one thread that competes with all nodes for the CPU, and its backlog would
/// delay every packet.
final class Network {
  private static final int IP_AND_UDP_HEADER_BYTES = 28;

  private final Map<Integer, Integer> nodeByPort = new ConcurrentHashMap<>();
  private final Set<Integer> disconnected = ConcurrentHashMap.newKeySet();
  private final LongAdder packets = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private volatile Set<Integer> separated = Set.of();

  /// Records that a node sends from an address.
  void register(int node, InetSocketAddress address) {
    nodeByPort.put(address.getPort(), node);
  }

  /// Returns the node that uses a port, or -1 if there is none.
  int nodeAt(int port) {
    return nodeByPort.getOrDefault(port, -1);
  }

  PacketFilter filterOf(int receiver) {
    return (address, payloadBytes) -> {
      int sender = nodeAt(address.getPort());
      Set<Integer> group = separated;
      if (disconnected.contains(sender)
          || disconnected.contains(receiver)
          || group.contains(sender) != group.contains(receiver)) {
        return false;
      }
      packets.increment();
      bytes.add(IP_AND_UDP_HEADER_BYTES + payloadBytes);
      return true;
    };
  }

  /// Drops all further packets from and to a node.
  void disconnect(int node) {
    disconnected.add(node);
  }

  /// Drops the packets between `group` and the other nodes. An empty group ends the partition.
  void separate(Set<Integer> group) {
    separated = Set.copyOf(group);
  }

  /// Returns how many packets have been delivered.
  long packets() {
    return packets.sum();
  }

  /// Returns the size of those packets, with IPv4 and UDP headers.
  long bytes() {
    return bytes.sum();
  }
}
