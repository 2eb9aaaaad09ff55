package dev.verdigris.sim.constraints;

import static dev.verdigris.sim.system.Choices.anyOf;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Commit;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Production databases that exchange versions in random order. A network
/// would rarely produce most of these orders, so a seed chooses each delivery directly.
final class UnorderedCluster implements AutoCloseable {
  private static final int NODES = 3;
  private static final int CACHE_KIB = 64;
  private static final List<Duration> CLOCK_ERRORS =
      List.of(Duration.ZERO, Duration.ofSeconds(2), Duration.ofHours(1), Duration.ofDays(3_000));

  enum Fault {
    WRONG_CLOCK,
    RESTART,
    /// A restart as after a power failure.
    NEW_ACTOR,
    JOIN_EMPTY,
    JOIN_BY_SNAPSHOT,
    /// Collects all tombstones, whatever their age, and prunes the version log.
    COLLECTION
  }

  record Version(ActorId actor, DbVersion number) {}

  final List<Node> nodes = new ArrayList<>();

  private final RandomGenerator random;
  private final List<String> trace = new ArrayList<>();
  private long unixNanos = 1_800_000_000_000_000_000L;
  private int actionCommits;

  UnorderedCluster(RandomGenerator random) {
    this.random = random;
    for (int i = 0; i < NODES; i++) {
      nodes.add(new Node("node " + i));
    }
  }

  /// Returns the number of transactions with which nodes have run constraint actions.
  int actionCommits() {
    return actionCommits;
  }

  /// Returns all writes, deliveries and faults so far.
  String trace() {
    return String.join("\n", trace);
  }

  /// Syncs all nodes, until they write nothing more in response.
  void converge() {
    int before;
    do {
      before = actionCommits;
      nodes.forEach(Node::catchUp);
    } while (before != actionCommits);
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.replica.close());
  }

  final class Node {
    private final String name;
    private final List<Changeset> inTransit = new ArrayList<>();
    private final Set<Version> seen = new HashSet<>();
    private long clockErrorNanos;
    private Replica replica;

    private Node(String name) {
      this.name = name;
      replica = open(new ReplicaConfig.Location.Memory());
    }

    private Replica open(ReplicaConfig.Location disk) {
      Replica opened =
          Replica.open(
              new ReplicaConfig(disk, newActor(), CACHE_KIB, ReplicaConfig.Durability.NORMAL),
              new HybridClock(() -> unixNanos + clockErrorNanos));
      opened.setDdlMode(Ddl.CLUSTER);
      return opened;
    }

    private ActorId newActor() {
      return new ActorId(random.nextLong(), random.nextLong());
    }

    /// Runs a client's transaction.
    ///
    /// @return false if it violated a constraint and was rolled back
    boolean transact(List<String> statements) {
      unixNanos += random.nextLong(100_000_000);
      log("runs " + String.join("; ", statements));
      try {
        broadcast(
            replica
                .transact(session -> {
                  statements.forEach(session::execute);
                  return true;
                })
                .commit());
        return true;
      } catch (SqliteException e) {
        if (!e.isConstraint()) {
          throw e;
        }
        log("rejects it: " + e.getMessage());
        return false;
      }
    }

    private void broadcast(@Nullable Commit commit) {
      if (commit != null) {
        log("commits " + describe(replica.actor(), commit.version()));
        seen.add(new Version(replica.actor(), commit.version()));
        replica.readVersion(
            commit.version(), chunk -> peers().forEach(peer -> peer.inTransit.add(chunk)));
      }
    }

    /// Returns the first column of a query.
    List<String> texts(String query) {
      return replica.connection().query(query).texts();
    }

    /// Returns the versions that this node has written, or of which it has received any change.
    Set<Version> seen() {
      return Set.copyOf(seen);
    }

    /// Receives one broadcast, or a part of what one peer has.
    void receiveSome() {
      if (inTransit.isEmpty() || random.nextInt(3) == 0) {
        sync(anyOf(peers(), random), random.nextDouble());
      } else {
        int newest = inTransit.size() - 1;
        Changeset next =
            inTransit.remove(random.nextBoolean() ? newest : random.nextInt(newest + 1));
        merge("broadcast", List.of(next), RangeSet.of(0, 0));
      }
    }

    void catchUp() {
      peers().forEach(peer -> sync(peer, 1));
    }

    /// Merges a share of the versions that only the peer has, as they are stored there now.
    private void sync(Node peer, double share) {
      compareKeysIfStale(peer);
      peer.compareKeysIfStale(this);
      fetch(peer, share);
    }

    private void fetch(Node peer, double share) {
      var changesets = new ArrayList<Changeset>();
      for (Map.Entry<ActorId, RangeSet> missing : missingOf(peer).entrySet()) {
        for (RangeSet.Range range : missing.getValue().ranges()) {
          for (long version = range.first(); version <= range.last(); version++) {
            if (random.nextDouble() < share) {
              peer.replica.read(
                  new Need.Whole(missing.getKey(), VersionRange.of(version, version)),
                  changesets::add);
            }
          }
        }
      }
      Collections.shuffle(changesets, random);
      for (int from = 0; from < changesets.size(); ) {
        int to = Math.min(changesets.size(), from + 1 + random.nextInt(3));
        merge(peer.name, changesets.subList(from, to), RangeSet.EMPTY);
        from = to;
      }
    }

    private SortedMap<ActorId, RangeSet> missingOf(Node peer) {
      var missing = new TreeMap<ActorId, RangeSet>();
      peer.replica
          .versionVector()
          .keySet()
          .forEach(actor -> missing.put(actor, peer.versionsOf(actor).minus(versionsOf(actor))));
      missing.values().removeIf(RangeSet::isEmpty);
      return missing;
    }

    private RangeSet versionsOf(ActorId actor) {
      return replica.versionVector().getOrDefault(actor, ActorVersions.EMPTY).completeVersions();
    }

    private void compareKeysIfStale(Node peer) {
      GcHorizon own = replica.loadGcState().horizon();
      GcHorizon other = peer.replica.loadGcState().horizon();
      if (other.entries().anyMatch(e -> !versionsOf(e.actor()).containsAll(own.uncovered(e)))) {
        var task = new Effect.CompareKeys(peer.replica.actor(), other, missingOf(peer));
        LocalRows.Outcome outcome =
            new KeyComparison(task, replica.localRows(this::broadcastConsequences))
                .run(request -> peer.replica.verify(request, _ -> {}));
        log("compares keys with " + peer + ": " + outcome);
        fetch(peer, 1); // Until then, stale nodes would prefer to compare with another node.
      }
    }

    private void merge(String source, List<Changeset> batch, RangeSet pushed) {
      var described = new ArrayList<String>();
      for (Changeset changeset : batch) {
        if (changeset instanceof Changeset.Full full) {
          described.add(describe(full.actor(), full.version()));
          if (!versionsOf(full.actor()).contains(full.version().value())) {
            seen.add(new Version(full.actor(), full.version()));
          }
        } else {
          described.add(changeset.toString());
        }
      }
      log("merges from " + source + " " + described);
      broadcastConsequences(replica.apply(new Effect.Apply(batch, List.of(), pushed)));
    }

    private void broadcastConsequences(RemoteResult result) {
      if (result.schema() != null) {
        result.schema().outcome().failures().values().forEach(why -> log("cannot apply: " + why));
        broadcast(result.schema().commit());
      }
      if (result.orphanCommit() != null) {
        log("runs constraint actions");
        actionCommits++;
        broadcast(result.orphanCommit());
      }
    }

    /// A join replaces the database, so another node must have all that it contains.
    void inject(Fault fault) {
      log("suffers " + fault);
      switch (fault) {
        case WRONG_CLOCK ->
            clockErrorNanos =
                anyOf(CLOCK_ERRORS, random).toNanos() * (random.nextBoolean() ? 1 : -1);
        case RESTART -> restart(new ReplicaConfig.Location.Image(replica.image()));
        case NEW_ACTOR -> restart(imageWithNewActor());
        case JOIN_EMPTY -> restart(new ReplicaConfig.Location.Memory());
        case JOIN_BY_SNAPSHOT -> restart(anyOf(peers(), random).imageWithNewActor());
        case COLLECTION -> {
          catchUp(); // Tombstones age only up to the last complete sync.
          Reaper.Rules all = _ -> new Reaper.Rule(Long.MAX_VALUE, null);
          replica.reap(all); // only raises the marks
          replica.reap(all);
          replica.pruneLog();
        }
      }
    }

    private ReplicaConfig.Location imageWithNewActor() {
      log("is copied");
      return new ReplicaConfig.Location.Image(
          Replica.assignNewActor(replica.image(), newActor(), Long.MAX_VALUE));
    }

    private void restart(ReplicaConfig.Location disk) {
      replica.close();
      replica = open(disk);
    }

    List<Node> peers() {
      return nodes.stream().filter(node -> node != this).toList();
    }

    private void log(String event) {
      trace.add(name + " " + event);
    }

    private static String describe(ActorId actor, DbVersion version) {
      return actor.toString().substring(0, 4) + ":" + version.value();
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
