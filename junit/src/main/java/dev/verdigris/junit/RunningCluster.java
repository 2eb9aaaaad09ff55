package dev.verdigris.junit;

import dev.verdigris.io.ReservedPort;
import dev.verdigris.node.NodeBuilder;
import dev.verdigris.node.VerdigrisNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The nodes, the relay and the temporary directory of one test cluster. Not thread-safe.
final class RunningCluster implements AutoCloseable {
  private final int size;
  private final Consumer<NodeBuilder> configuration;
  private final Path directory = Files.createTempDirectory("verdigris-cluster");
  private final PacketRelay relay;
  private final TreeMap<Integer, VerdigrisNode> running = new TreeMap<>();
  private final List<Integer> groups;
  private final List<ReservedPort> reservedPorts = new ArrayList<>();
  private int lastGroup;

  RunningCluster(int size, Consumer<NodeBuilder> configuration) throws IOException {
    this.size = size;
    this.configuration = configuration;
    this.relay = new PacketRelay(size);
    this.groups = new ArrayList<>(Collections.nCopies(size, 0));
  }

  List<Integer> runningIndexes() {
    return List.copyOf(running.keySet());
  }

  VerdigrisNode node(int index) {
    VerdigrisNode node = running.get(Objects.checkIndex(index, size));
    if (node == null) {
      throw new IllegalStateException("node " + index + " is stopped");
    }
    return node;
  }

  void start(int index) {
    if (running.containsKey(Objects.checkIndex(index, size))) {
      throw new IllegalStateException("node " + index + " is already running");
    }
    running.put(index, builder(index).start());
  }

  void stop(int index) {
    node(index).close();
    running.remove(index);
    relay.setPorts(index, null);
  }

  void partition(int... indexes) {
    for (int index : indexes) {
      Objects.checkIndex(index, size);
    }
    lastGroup++;
    for (int index : indexes) {
      groups.set(index, lastGroup);
    }
    relay.setGroups(groups);
  }

  boolean isPartitioned() {
    return groups.stream().distinct().count() > 1;
  }

  void heal() {
    Collections.fill(groups, 0);
    relay.setGroups(groups);
  }

  @Override
  public void close() throws IOException {
    try (relay) {
      runningIndexes().forEach(this::stop);
    } finally {
      for (ReservedPort port : reservedPorts) {
        port.close();
      }
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private NodeBuilder builder(int index) {
    NodeBuilder builder = VerdigrisNode.builder(directory.resolve("node-" + index));
    configuration.accept(builder);
    for (int peer = 0; peer < size; peer++) {
      if (peer != index) {
        builder.bootstrap(relay.advertisedAddress(peer));
      }
    }
    var ports = new PacketRelay.Ports(reservePort(), reservePort());
    relay.setPorts(index, ports);
    return builder
        .listen(ports.listen())
        .sourceAddress(ports.source())
        .advertise(relay.advertisedAddress(index));
  }

  /// The relay needs a node's ports before the node sends its first packet.
  private InetSocketAddress reservePort() {
    reservedPorts.add(ReservedPort.reserve());
    return reservedPorts.getLast().address();
  }
}
