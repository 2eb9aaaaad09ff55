package dev.verdigris.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.verify.Difference.Outcome;
import dev.verdigris.verify.VerifyResponse.Rows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Judges and repairs the rows of one table whose hashes differ between the local node and a peer.
///
/// Most such rows are merely being written, which the version vectors of the two nodes show. For
/// the others, the resolver notes the versions of both nodes and of some witnesses, waits, and then
/// has [RowJudge] compare everyone's copies.
final class RowResolver {
  /// Leaves room in a message for one more row of the largest size.
  private static final int BATCH_BYTES_MAX = 4 << 20;

  private final ReplicaAccess replicas;
  private final VerifyOptions options;
  private final VerifyListener listener;
  private final TableRef table;
  private final ActorId self;
  private final ActorId peer;

  RowResolver(
      ReplicaAccess replicas,
      VerifyOptions options,
      VerifyListener listener,
      TableRef table,
      ActorId peer) {
    this.replicas = replicas;
    this.options = options;
    this.listener = listener;
    this.table = table;
    this.self = replicas.self();
    this.peer = peer;
  }

  /// Returns the keys whose difference the versions in flight between the two nodes do not explain.
  List<PackedKey> suspects(List<PackedKey> keys)
      throws RequestFailedException, InterruptedException {
    var suspects = new ArrayList<PackedKey>();
    for (int from = 0; from < keys.size(); ) {
      Map<ActorId, Rows> fetched = fetch(List.of(self, peer), batch(keys, from), false);
      int count = rowCount(fetched);
      for (int i = 0; i < count; i++) {
        var copies = new ArrayList<RowCopy>();
        boolean isDeleted = isAliveNowhere(fetched, i);
        for (Rows rows : fetched.values()) {
          // For a live row, assuming that no tombstone was collected can only add suspects.
          copies.add(
              new RowCopy(
                  rows.rows().get(i),
                  rows.versions(),
                  rows.versions(),
                  isDeleted ? rows.initialCausalLength() : 1,
                  rows.droppedColumns(),
                  rows.deletionBacklog()));
        }
        if (copies.stream()
            .map(copy -> RowJudge.judge(copy, copies))
            .anyMatch(RowResolver::isFinding)) {
          suspects.add(keys.get(from + i));
        }
      }
      from += count;
    }
    return suspects;
  }

  private static boolean isAliveNowhere(Map<ActorId, Rows> fetched, int index) {
    return fetched.values().stream().noneMatch(rows -> rows.rows().get(index).isAlive());
  }

  private static boolean isFinding(Verdict verdict) {
    return verdict instanceof Verdict.Wrong || verdict instanceof Verdict.Undecided;
  }

  /// Judges the rows on both nodes, repairs them as the options allow, and reports the result.
  ///
  /// @return the keys of the rows that are right on the peer
  List<PackedKey> resolve(List<PackedKey> keys)
      throws RequestFailedException, InterruptedException {
    if (keys.isEmpty()) {
      return List.of();
    }
    var nodes = new ArrayList<>(List.of(self, peer));
    replicas.peers().stream()
        .filter(other -> !other.equals(peer))
        .limit(options.witnessesMax())
        .forEach(nodes::add);
    Map<ActorId, Rows> earlier = fetch(nodes, List.of(), false);
    replicas.pause(options.settleTime());
    var correct = new ArrayList<PackedKey>();
    for (int from = 0; from < keys.size(); ) {
      Map<ActorId, Rows> fetched = fetch(List.copyOf(earlier.keySet()), batch(keys, from), true);
      int count = rowCount(fetched);
      judge(self, peer, earlier, fetched, count);
      correct.addAll(judge(peer, self, earlier, fetched, count));
      from += count;
    }
    return correct;
  }

  /// @return the keys of the rows that are right on `node`
  private List<PackedKey> judge(
      ActorId node,
      ActorId other,
      Map<ActorId, Rows> earlier,
      Map<ActorId, Rows> fetched,
      int count)
      throws InterruptedException {
    var correct = new ArrayList<PackedKey>();
    var wrong = new LinkedHashMap<Difference, RowRepair>();
    var differences = new ArrayList<Difference>();
    for (int i = 0; i < count; i++) {
      var copies = new LinkedHashMap<ActorId, RowCopy>();
      for (Map.Entry<ActorId, Rows> entry : fetched.entrySet()) {
        Rows rows = entry.getValue();
        MergedVersions before = Objects.requireNonNull(earlier.get(entry.getKey())).versions();
        copies.put(
            entry.getKey(),
            new RowCopy(
                rows.rows().get(i),
                before,
                rows.versions(),
                rows.initialCausalLength(),
                rows.droppedColumns(),
                rows.deletionBacklog()));
      }
      RowCopy subject = Objects.requireNonNull(copies.get(node));
      RowState row = subject.row();
      switch (RowJudge.judge(subject, List.copyOf(copies.values()))) {
        case Verdict.InFlight _ -> {}
        case Verdict.Correct _ -> {
          correct.add(row.key());
          if (node.equals(self)) {
            listener.onLocalRowCorrect(table, row.key(), peer);
          }
        }
        case Verdict.Undecided(var kind, var columns) ->
            differences.add(difference(node, other, row, kind, columns).with(Outcome.UNDECIDED));
        case Verdict.Wrong(var kind, var columns, var target) ->
            wrong.put(
                difference(node, other, row, kind, columns),
                new RowRepair(row.fingerprint(), target));
      }
    }
    differences.addAll(mayRepair(node) ? repair(node, wrong) : wrong.keySet());
    differences.forEach(listener::onDifference);
    List<PackedKey> open =
        differences.stream()
            .filter(found -> found.outcome() != Outcome.REPAIRED)
            .map(Difference::key)
            .toList();
    if (node.equals(peer) && !open.isEmpty()) {
      replicas.ask(
          peer, new VerifyRequest.Recheck(table, open)); // otherwise its next pass finds them
    }
    return correct;
  }

  private Difference difference(
      ActorId node, ActorId other, RowState row, Difference.Kind kind, List<String> columns) {
    return new Difference(
        node,
        other,
        table,
        row.key(),
        kind,
        columns,
        List.copyOf(row.stamps()),
        Outcome.REPAIRABLE);
  }

  private boolean mayRepair(ActorId node) {
    return switch (options.repair()) {
      case NONE -> false;
      case LOCAL -> node.equals(self);
      case ALL -> true;
    };
  }

  private List<Difference> repair(ActorId node, Map<Difference, RowRepair> wrong)
      throws InterruptedException {
    var results = new ArrayList<Difference>();
    if (wrong.isEmpty()) {
      return results;
    }
    List<VerifyResponse.RepairResult> written =
        replicas.ask(node, new VerifyRequest.Repair(table, List.copyOf(wrong.values())))
                    instanceof VerifyResponse.Repaired(var repaired)
                && repaired.size() == wrong.size()
            ? repaired
            : Collections.nCopies(wrong.size(), VerifyResponse.RepairResult.FAILED);
    int at = 0;
    for (Difference difference : wrong.keySet()) {
      switch (written.get(at++)) {
        case WRITTEN -> results.add(difference.with(Outcome.REPAIRED));
        case FAILED -> results.add(difference.with(Outcome.REPAIR_FAILED));
        // A write or another node's repair came first. The next check judges the new state.
        case OUTDATED -> results.add(difference);
      }
    }
    return results;
  }

  /// Returns the responses of the nodes that gave one, which must include the two being compared.
  private Map<ActorId, Rows> fetch(List<ActorId> nodes, List<PackedKey> keys, boolean withPositions)
      throws RequestFailedException, InterruptedException {
    List<VerifyResponse> responses =
        replicas.askAll(nodes, new VerifyRequest.Fetch(table, keys, withPositions));
    var fetched = new LinkedHashMap<ActorId, Rows>();
    for (int i = 0; i < nodes.size(); i++) {
      ActorId node = nodes.get(i);
      if (responses.get(i) instanceof Rows rows && answers(rows, keys)) {
        fetched.put(node, rows);
      } else if (node.equals(self) || node.equals(peer)) {
        throw new RequestFailedException(PeerStatus.of(responses.get(i)));
      }
    }
    return fetched;
  }

  private static boolean answers(Rows response, List<PackedKey> keys) {
    List<PackedKey> answered = response.rows().stream().map(RowState::key).toList();
    return answered.isEmpty() == keys.isEmpty()
        && answered.size() <= keys.size()
        && answered.equals(keys.subList(0, answered.size()));
  }

  private static int rowCount(Map<ActorId, Rows> fetched) {
    return fetched.values().stream().mapToInt(rows -> rows.rows().size()).min().orElseThrow();
  }

  private static List<PackedKey> batch(List<PackedKey> keys, int from) {
    int to = from;
    for (long bytes = 0;
        to < keys.size() && to - from < VerifyRequest.KEYS_MAX && bytes < BATCH_BYTES_MAX;
        to++) {
      bytes += keys.get(to).bytes().length;
    }
    return keys.subList(from, to);
  }
}
