package dev.verdigris.node.verify;

import dev.verdigris.crr.types.LocalNames;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.protocol.Identity;
import dev.verdigris.swim.MemberView;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.PeerStatus;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.Verification;
import dev.verdigris.verify.VerifyOptions;
import dev.verdigris.verify.VersionBarrier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Compares this node with all live members at full speed, for an operator. Confined to one thread.
final class RequestedRun extends FindingRecorder {
  private record Row(ActorId node, TableRef table, PackedKey key) {}

  /// The most differences that are remembered in order to count each once, although it shows in the
  /// comparison with every peer. Beyond that, the counts may be too high.
  private static final int TRACKED_MAX = 100_000;

  /// All tables are compared with this many peers before the next ones are contacted. With the witnesses,
  /// they stay within [NetworkReplicas#OPEN_SESSIONS_MAX].
  private static final int GROUP_PEERS_MAX = 48;

  private final ClusterView cluster;
  private final LocalReplica local;
  private final Consumer<VerifyReport.Progress> progress;
  private final Map<Row, Difference> found = new LinkedHashMap<>();
  private long repaired;
  private long unrepaired;
  private final Map<ActorId, PeerStatus> statuses = new TreeMap<>();
  private final SortedMap<String, String> unreadable = new TreeMap<>();
  private final Set<TableRef> comparedTables = new TreeSet<>();
  private long comparedRows;
  private int peers;

  /// The peers that have failed the [VersionBarrier]; null until it has run.
  private @Nullable Map<ActorId, PeerStatus> unequal;

  // The progress with the current group.
  private List<TableRef> tables = List.of();
  private long rows;

  RequestedRun(ClusterView cluster, LocalReplica local, Consumer<VerifyReport.Progress> progress) {
    super(local);
    this.cluster = cluster;
    this.local = local;
    this.progress = progress;
  }

  VerifyReport run(@Nullable String table, boolean repair, boolean skipDown)
      throws InterruptedException {
    List<TableRef> selected = table == null ? null : List.of(find(table));
    try (NetworkReplicas replicas = cluster.connect(local)) {
      var options = VerifyOptions.of(repair ? VerifyOptions.Repair.ALL : VerifyOptions.Repair.NONE);
      List<ActorId> all = replicas.peers();
      peers = all.size();
      for (int from = 0; from < peers; from += GROUP_PEERS_MAX) {
        List<ActorId> group = all.subList(from, Math.min(peers, from + GROUP_PEERS_MAX));
        compareGroup(new Verification(replicas, group, options, this), selected, replicas);
      }
      return new VerifyReport(
          local.actor(),
          comparedTables.size(),
          comparedRows,
          peerResults(replicas, skipDown ? PeerStatus.State.DOWN : PeerStatus.State.UNREACHABLE),
          found.values().stream()
              .limit(VerifyReport.DIFFERENCES_MAX)
              .map(each -> RowReport.of(each, names()))
              .toList(),
          repaired,
          unrepaired,
          unreadable);
    }
  }

  private void compareGroup(
      Verification verification, @Nullable List<TableRef> selected, NetworkReplicas replicas)
      throws InterruptedException {
    List<TableRef> all = verification.listTables();
    tables = selected != null ? selected : all;
    rows = 0;
    if (unequal == null && !tables.isEmpty()) {
      unequal = VersionBarrier.await(replicas, tables.getFirst());
    }
    // A peer that is behind is compared anyway, so that its other rows can be repaired.
    for (TableRef each : tables) {
      verification.compare(each);
    }
    comparedTables.addAll(tables);
    comparedRows = Math.max(comparedRows, rows);
    statuses.putAll(verification.statuses());
    verification.unreadableTables().forEach((ref, error) -> unreadable.put(nameOf(ref), error));
  }

  private TableRef find(String table) {
    return names().entrySet().stream()
        .filter(entry -> entry.getValue().table().equalsIgnoreCase(table))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "this node has no replicated table named "
                    + table
                    + "; `verdigris db schema` lists the tables"));
  }

  private String nameOf(TableRef table) {
    LocalNames known = names().get(table);
    return known == null ? table.name() : known.table();
  }

  private List<VerifyReport.PeerResult> peerResults(
      NetworkReplicas replicas, PeerStatus.State ofDownMembers) {
    var results = new ArrayList<VerifyReport.PeerResult>();
    for (MemberView member : cluster.members()) {
      Identity peer = member.identity();
      PeerStatus status = statuses.get(peer.actor());
      if (status != null) {
        if (status.state() == PeerStatus.State.COMPARED && unequal != null) {
          status = unequal.getOrDefault(peer.actor(), status);
        }
        results.add(
            new VerifyReport.PeerResult(
                peer.actor(), peer.address(), status, replicas.bytesExchangedWith(peer.actor())));
      } else if (!cluster.isReplaced(peer)) {
        results.add(
            new VerifyReport.PeerResult(
                peer.actor(),
                peer.address(),
                new PeerStatus(ofDownMembers, "the member is down"),
                0));
      }
    }
    return results;
  }

  @Override
  public void onDifference(Difference difference) {
    super.onDifference(difference);
    var row = new Row(difference.node(), difference.table(), difference.key());
    Difference before =
        found.size() < TRACKED_MAX ? found.put(row, difference) : found.replace(row, difference);
    if (before != null) {
      count(before, -1);
    }
    count(difference, 1);
  }

  private void count(Difference difference, int change) {
    if (difference.outcome() == Difference.Outcome.REPAIRED) {
      repaired += change;
    } else {
      unrepaired += change;
    }
  }

  @Override
  public void onRangeCompared(TableRef table, long inRange) throws InterruptedException {
    super.onRangeCompared(table, inRange);
    rows += inRange;
    progress.accept(
        new VerifyReport.Progress(
            nameOf(table), tables.indexOf(table), tables.size(), rows, statuses.size(), peers));
  }
}
