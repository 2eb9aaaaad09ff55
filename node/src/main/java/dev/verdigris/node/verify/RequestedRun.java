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
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares this node with all members at full speed, for an operator. Confined to one thread.
final class RequestedRun extends FindingRecorder {
  private record Row(ActorId node, TableRef table, PackedKey key) {}

  /// The most differences that are remembered in order to count each once, although it shows in the
  /// comparison with every peer. Beyond that, the counts may be too high.
  private static final int TRACKED_MAX = 100_000;

  private final ClusterView cluster;
  private final LocalReplica local;
  private final VerifyReport.Progress progress;
  private final Map<Row, Difference> found = new LinkedHashMap<>();
  private long repaired;
  private long unrepaired;
  private List<TableRef> tables = List.of();
  private long rows;

  RequestedRun(ClusterView cluster, LocalReplica local, VerifyReport.Progress progress) {
    super(local);
    this.cluster = cluster;
    this.local = local;
    this.progress = progress;
  }

  VerifyReport run(@Nullable String table, boolean repair) throws InterruptedException {
    List<TableRef> selected = table == null ? null : List.of(find(table));
    try (NetworkReplicas replicas = cluster.connect(local)) {
      var options = VerifyOptions.of(repair ? VerifyOptions.Repair.ALL : VerifyOptions.Repair.NONE);
      var verification = new Verification(replicas, replicas.peers(), options, this);
      tables = selected != null ? selected : verification.listTables();
      Map<ActorId, PeerStatus> unequal =
          tables.isEmpty() ? Map.of() : VersionBarrier.await(replicas, tables.getFirst());
      // A peer that is behind is compared anyway, so that its other rows can be repaired.
      for (TableRef each : tables) {
        verification.compare(each);
      }
      var statuses = new TreeMap<>(verification.statuses());
      statuses.replaceAll(
          (peer, status) ->
              status.state() == PeerStatus.State.COMPARED
                  ? unequal.getOrDefault(peer, status)
                  : status);
      var unreadable = new TreeMap<String, String>();
      verification.unreadableTables().forEach((ref, error) -> unreadable.put(nameOf(ref), error));
      return new VerifyReport(
          local.actor(),
          tables.size(),
          rows,
          peerResults(statuses, replicas),
          found.values().stream()
              .limit(VerifyReport.DIFFERENCES_MAX)
              .map(each -> RowReport.of(each, names()))
              .toList(),
          repaired,
          unrepaired,
          unreadable);
    }
  }

  private TableRef find(String table) {
    return names().entrySet().stream()
        .filter(entry -> entry.getValue().table().equalsIgnoreCase(table))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow(
            () ->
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
      Map<ActorId, PeerStatus> statuses, NetworkReplicas replicas) {
    var results = new ArrayList<VerifyReport.PeerResult>();
    for (MemberView member : cluster.members()) {
      Identity peer = member.identity();
      PeerStatus status = statuses.get(peer.actor());
      if (status != null) {
        results.add(
            new VerifyReport.PeerResult(
                peer.actor(), peer.address(), status, replicas.bytesExchangedWith(peer.actor())));
      } else if (!cluster.isReplaced(peer)) {
        results.add(
            new VerifyReport.PeerResult(
                peer.actor(),
                peer.address(),
                new PeerStatus(PeerStatus.State.UNREACHABLE, "the member is down"),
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
    progress.update(nameOf(table), tables.indexOf(table), tables.size(), rows);
  }
}
