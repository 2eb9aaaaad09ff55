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

  /// @param bytes the size of the messages in both directions
  public record PeerResult(ActorId actor, NodeAddress address, PeerStatus status, long bytes) {}

  /// Receives the progress after each key range. An exception cancels the comparison.
  @FunctionalInterface
  public interface Progress {
    /// @param rows the number of rows compared so far, in all tables
    void update(String table, int tablesDone, int tables, long rows);
  }
}
