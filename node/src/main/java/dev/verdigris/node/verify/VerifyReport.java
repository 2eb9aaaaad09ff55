package dev.verdigris.node.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.verify.PeerStatus;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The result of comparing this node with all members.
///
/// @param tables the number of tables that were compared
/// @param rows the number of local rows in them
/// @param differences the first [#DIFFERENCES_MAX] differences, one for each node and row
/// @param repaired the number of repaired differences, including those that are not listed
/// @param unrepaired the number of the others
/// @param unreadable the error for each local table that could not be read to its end
public record VerifyReport(
    ActorId node,
    int tables,
    long rows,
    List<PeerResult> peers,
    List<RowReport> differences,
    long repaired,
    long unrepaired,
    SortedMap<String, String> unreadable) {
  public static final int DIFFERENCES_MAX = 1_000;

  public VerifyReport {
    peers = List.copyOf(peers);
    differences = List.copyOf(differences);
    unreadable = Collections.unmodifiableSortedMap(new TreeMap<>(unreadable));
  }

  /// Returns whether all tables were compared with every member that was not skipped, and there was one.
  public boolean isComplete() {
    List<PeerStatus.State> live =
        peers.stream()
            .map(peer -> peer.status().state())
            .filter(state -> state != PeerStatus.State.DOWN)
            .toList();
    return unreadable.isEmpty()
        && !live.isEmpty()
        && live.stream().allMatch(PeerStatus.State.COMPARED::equals);
  }

  /// @param bytes the size of the messages in both directions
  public record PeerResult(ActorId actor, NodeAddress address, PeerStatus status, long bytes) {}

  /// How far a comparison is. The tables and rows start again with each group of peers.
  ///
  /// @param rows the number of rows compared so far, in all tables
  public record Progress(
      String table, int tablesDone, int tables, long rows, int peersDone, int peers) {}
}
