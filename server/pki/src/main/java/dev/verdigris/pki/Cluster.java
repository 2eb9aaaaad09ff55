package dev.verdigris.pki;

import dev.verdigris.model.ActorId;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.swim.MemberView;
import dev.verdigris.swim.SwimStats;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// What certificate management knows about the cluster. Implementations are thread-safe.
interface Cluster {
  /// The spaces of the replicated records. Any member can write them, so all but the entries of
  /// nodes are signed.
  String NODES = "nodes";

  String TOKENS = "join-tokens";
  String ROTATIONS = "ca-rotations";
  String REVOCATIONS = "revocations";

  record Member(String actor, Endpoint address) {}

  int id();

  /// Returns whether this node has caught up, so that its records and members are up to date.
  boolean isReady();

  /// Returns this node, followed by the members that have not been declared down.
  List<Member> running();

  /// Returns a number that changes when the [#running] members do. It is cheap enough to poll.
  default long runningVersion() {
    return Set.copyOf(running()).hashCode();
  }

  /// Stops the cluster from waiting for an actor that is down. Does nothing for any other.
  void remove(String actor);

  Map<String, String> read(String space);

  void update(String space, Consumer<SortedMap<String, String>> edit);

  /// Returns the revocations that have reached this node past its database.
  default Map<String, String> relayedRevocations() {
    return Map.of();
  }

  /// Sends revocations that this node cannot store to the running members.
  default void announceRevocations(Map<String, String> records) {}

  /// Returns the nodes in the replicated records.
  default List<Ledger.Entry> nodes() {
    return read(NODES).entrySet().stream()
        .flatMap(each ->
            Ledger.Entry.parse(each.getValue())
                .filter(node -> node.id().equals(each.getKey()))
                .stream())
        .toList();
  }

  /// The cluster of a running node.
  record Live(NodeContext node) implements Cluster {
    @Override
    public int id() {
      return node.store().clusterId();
    }

    @Override
    public boolean isReady() {
      return node.catchUp().isReady();
    }

    @Override
    public List<Member> running() {
      var running = new ArrayList<Member>();
      InetSocketAddress own = node.gossipAddress();
      running.add(
          new Member(node.actor().toUuidString(), Endpoint.of(own.getAddress(), own.getPort())));
      try {
        for (MemberView each : node.members()) {
          if (each.liveness().isActive()) {
            running.add(
                new Member(
                    each.identity().actor().toUuidString(),
                    Endpoint.parse(each.identity().address().toString())));
          }
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new NodeStoppingException();
      }
      return running;
    }

    @Override
    public long runningVersion() {
      try {
        SwimStats membership = node.protocolStats().swim();
        return membership.ups() + membership.downs();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new NodeStoppingException();
      }
    }

    @Override
    public void remove(String actor) {
      try {
        node.removeMember(ActorId.parse(actor));
      } catch (IllegalArgumentException _) {
        // The actor is unknown, or is running again.
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public Map<String, String> read(String space) {
      return node.store().protectedRecords().read(space);
    }

    @Override
    public void update(String space, Consumer<SortedMap<String, String>> edit) {
      node.store().protectedRecords().update(space, edit);
    }

    @Override
    public Map<String, String> relayedRevocations() {
      return node.recordRelay().received(REVOCATIONS);
    }

    @Override
    public void announceRevocations(Map<String, String> records) {
      node.recordRelay().announce(REVOCATIONS, records);
    }
  }

  /// A cluster whose first node has not started yet. Its records last only as long as this object.
  final class Unstarted implements Cluster {
    private final Map<String, SortedMap<String, String>> spaces = new HashMap<>();
    private final Endpoint first;

    Unstarted(Endpoint first) {
      this.first = first;
    }

    @Override
    public int id() {
      return 0;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public List<Member> running() {
      return List.of(new Member("first", first));
    }

    @Override
    public void remove(String actor) {}

    @Override
    public synchronized Map<String, String> read(String space) {
      return Map.copyOf(spaces.getOrDefault(space, new TreeMap<>()));
    }

    @Override
    public synchronized void update(String space, Consumer<SortedMap<String, String>> edit) {
      edit.accept(spaces.computeIfAbsent(space, _ -> new TreeMap<>()));
    }
  }
}
