package dev.verdigris.deletion;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.verify.CellState;
import dev.verdigris.verify.RowState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// An executable model of tombstone collection with three nodes and two keys. Key 0 has two columns and
/// starts on all nodes, and key 1 has one column. Any node may collect at any time, and a sync or a
/// comparison may break off.
///
/// A transaction changes one row, and is identified by its position in the history. Sets of transactions
/// are bit masks. A row is the set of writes that survive in it, and the merge rule is [#surviving].
final class DeletionModel {
  private static final int NODES = 3;
  private static final int KEYS = 2;

  /// How a stale node treats a row that its peer lacks.
  enum Design {
    /// It keeps the row, because nodes collect by age alone.
    NO_COMPARISON,
    /// It removes the row if the peer has the version that created it.
    BY_CREATING_VERSION,
    /// It follows [AbsentRow#judge].
    BY_SURVIVING_WRITES
  }

  /// A cell, or a tombstone if the causal length is even.
  ///
  /// @param seen the transactions that its node had
  private record Write(
      int transaction, int key, int length, int column, int columnVersion, int seen) {
    boolean isIn(int transactions) {
      return (transactions >> transaction & 1) != 0;
    }

    boolean isCell() {
      return length % 2 != 0;
    }

    boolean beats(Write other) {
      if (key != other.key || length != other.length) {
        return key == other.key && length > other.length;
      }
      return column == other.column
          && (columnVersion == other.columnVersion
              ? transaction > other.transaction
              : columnVersion > other.columnVersion);
    }
  }

  private record Node(Set<Write> writes, int versions, int horizon, int initialLength) {
    Node with(Set<Write> others) {
      return new Node(others, versions, horizon, initialLength);
    }

    boolean isStaleTowards(Node peer) {
      return (peer.horizon & ~versions & ~horizon) != 0;
    }
  }

  /// @param listed the keys that a node has listed as revived
  private record State(List<Node> nodes, Set<Write> history, int transactions, int listed) {
    State with(int index, Node node) {
      var changed = new ArrayList<>(nodes);
      changed.set(index, node);
      return new State(changed, history, transactions, listed);
    }

    State listing(int key) {
      return new State(nodes, history, transactions, listed | 1 << key);
    }
  }

  private final Design design;

  DeletionModel(Design design) {
    this.design = design;
  }

  /// Explores all histories of up to `steps` steps, and describes a shortest one that breaks a rule.
  Optional<String> findViolation(int steps) {
    State start =
        new State(Collections.nCopies(NODES, new Node(Set.of(), 0, 0, 1)), Set.of(), 0, 0);
    var known = new HashSet<State>();
    Map<State, String> frontier = Map.of(syncAll(insertOrDelete(start, 0, 0)), "");
    for (int step = 0; step < steps; step++) {
      var next = new LinkedHashMap<State, String>();
      frontier.forEach((state, path) ->
          forEachStep(
              state,
              (name, after) -> {
                if (known.add(after)) {
                  next.put(after, path + "; " + name);
                }
              }));
      for (Map.Entry<State, String> each : next.entrySet()) {
        Optional<String> violation = check(each.getKey());
        if (violation.isPresent()) {
          return Optional.of(violation.get() + each.getValue());
        }
      }
      frontier = next;
    }
    return Optional.empty();
  }

  private void forEachStep(State state, BiConsumer<String, State> out) {
    // The nodes start out equal, so node 0 takes the first step.
    for (int node = 0; node < (state.transactions() == 1 ? 1 : NODES); node++) {
      for (int key = 0; key < KEYS; key++) {
        out.accept(node + " inserts or deletes " + key, insertOrDelete(state, node, key));
        for (Write cell : cells(state.nodes().get(node).writes(), key)) {
          out.accept(
              node + " updates " + key,
              commit(
                  state,
                  node,
                  key,
                  cell.length(),
                  List.of(cell.column()),
                  cell.columnVersion() + 1));
        }
      }
      out.accept(node + " collects", collect(state, node));
      for (int peer = 0; peer < NODES; peer++) {
        out.accept(node + " syncs from " + peer, sync(state, node, peer, false));
        out.accept(node + " begins to sync from " + peer, sync(state, node, peer, true));
      }
    }
  }

  private static State insertOrDelete(State state, int index, int key) {
    Node node = state.nodes().get(index);
    int current = lengthOf(node.writes(), key);
    int length = current == 0 ? node.initialLength() : current + 1;
    return commit(
        state, index, key, length, key == 0 && length % 2 != 0 ? List.of(0, 1) : List.of(0), 1);
  }

  private static State commit(
      State state, int index, int key, int length, List<Integer> columns, int columnVersion) {
    Node node = state.nodes().get(index);
    int id = state.transactions();
    List<Write> writes =
        columns.stream()
            .map(column -> new Write(id, key, length, column, columnVersion, node.versions()))
            .toList();
    return new State(state.nodes(), union(state.history(), writes), id + 1, state.listed())
        .with(index, merge(node, writes, 1 << id));
  }

  private static Node merge(Node node, Collection<Write> writes, int versions) {
    return new Node(
        surviving(union(node.writes(), writes)),
        node.versions() | versions,
        node.horizon(),
        node.initialLength());
  }

  private static State collect(State state, int index) {
    Node node = state.nodes().get(index);
    int horizon = node.horizon();
    int length = node.initialLength();
    for (Write tombstone : filter(node.writes(), write -> !write.isCell())) {
      horizon |= 1 << tombstone.transaction();
      length = Math.max(length, tombstone.length() + 1);
    }
    return state.with(
        index, new Node(filter(node.writes(), Write::isCell), node.versions(), horizon, length));
  }

  /// @param breaksOff whether only one version arrives, or a comparison ends after the first key
  private State sync(State before, int index, int peerIndex, boolean breaksOff) {
    State state = before;
    Node peer = state.nodes().get(peerIndex);
    if (state.nodes().get(index).isStaleTowards(peer)) {
      for (int key = 0; key < (breaksOff ? 1 : KEYS); key++) {
        state = compare(state, index, peer, key);
      }
      Node node = state.nodes().get(index);
      int horizon = node.horizon() | (breaksOff ? 0 : peer.horizon());
      state =
          state.with(
              index,
              new Node(
                  node.writes(),
                  node.versions(),
                  horizon,
                  Math.max(node.initialLength(), peer.initialLength())));
    }
    Node node = state.nodes().get(index);
    int missing = peer.versions() & ~node.versions();
    if (missing == 0 || node.isStaleTowards(peer) || peer.isStaleTowards(node)) {
      return state;
    }
    int sent = breaksOff ? Integer.lowestOneBit(missing) : missing;
    return state.with(index, merge(node, filter(peer.writes(), write -> write.isIn(sent)), sent));
  }

  private State compare(State state, int index, Node peer, int key) {
    Node node = state.nodes().get(index);
    int length = lengthOf(node.writes(), key);
    if (length % 2 == 0
        || length >= peer.initialLength()
        || length <= lengthOf(peer.writes(), key)) {
      return state;
    }
    AbsentRow verdict =
        switch (design) {
          case NO_COMPARISON -> AbsentRow.NEW;
          case BY_CREATING_VERSION ->
              inserts(state, key, length)
                      .anyMatch(insert -> insert.isIn(node.versions() & peer.versions()))
                  ? AbsentRow.DELETED
                  : AbsentRow.NEW;
          case BY_SURVIVING_WRITES -> judge(cells(node.writes(), key), peer);
        };
    return switch (verdict) {
      case NEW -> state;
      case UNDECIDED -> state.listing(key);
      case DELETED ->
          state.with(index, node.with(filter(node.writes(), write -> write.key() != key)));
    };
  }

  private static AbsentRow judge(Set<Write> row, Node peer) {
    var cells = new TreeMap<String, CellState>();
    for (Write cell : row) {
      var stamp = new Stamp(new ActorId(0, 1 << cell.transaction()), new DbVersion(1));
      cells.put("c" + cell.column(), new CellState(cell.columnVersion(), stamp, SqlValue.NULL));
    }
    return AbsentRow.judge(
        new RowState(PackedKey.pack(List.of(SqlValue.of(0))), 1, null, cells, false, List.of()),
        stamp -> (stamp.site().low() & peer.versions()) != 0,
        _ -> false);
  }

  private State syncAll(State start) {
    State state = start;
    for (int pair = 0; pair < NODES * NODES; pair++) {
      state = sync(state, pair / NODES, pair % NODES, false);
    }
    return state.equals(start) ? state : syncAll(state);
  }

  /// Lets the nodes sync and verify their rows, and compares the result with the merge of the whole history.
  private Optional<String> check(State reached) {
    State state = syncAll(reached);
    if (state.nodes().stream()
        .anyMatch(node -> Integer.bitCount(node.versions()) < state.transactions())) {
      return Optional.of("the nodes stay split");
    }
    Set<Write> expected = surviving(state.history());
    // Verification merges all copies, and lists a row if it restores any of its cells.
    Set<Write> actual =
        surviving(state.nodes().stream().map(Node::writes).reduce(Set.of(), DeletionModel::union));
    for (int key = 0; key < KEYS; key++) {
      Set<Write> row = cells(actual, key);
      if (lengthOf(expected, key) % 2 != 0) {
        if (!row.equals(cells(expected, key))) {
          return Optional.of("a write is lost");
        }
      } else if (!row.isEmpty()) {
        // A concurrent insert of the key keeps the row, and its cells then compete with the deleted
        // ones.
        int length = lengthOf(actual, key);
        if (Stream.concat(row.stream(), inserts(state, key, length))
            .noneMatch(cell -> isConcurrentWithDeletion(state, cell))) {
          return Optional.of("a deleted row returns although no node has written to it");
        }
        boolean isListed =
            (state.listed() >> key & 1) != 0
                || state.nodes().stream().anyMatch(node -> !node.writes().containsAll(row));
        if (!isListed
            && inserts(state, key, length)
                .noneMatch(insert -> isConcurrentWithDeletion(state, insert))) {
          return Optional.of("a deleted row returns and is not listed");
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isConcurrentWithDeletion(State state, Write cell) {
    return state.history().stream()
        .anyMatch(write -> !write.isCell() && write.beats(cell) && !cell.isIn(write.seen()));
  }

  private static Stream<Write> inserts(State state, int key, int length) {
    return cells(state.history(), key).stream()
        .filter(cell -> cell.length() == length && cell.columnVersion() == 1);
  }

  private static Set<Write> surviving(Set<Write> writes) {
    return filter(writes, write -> writes.stream().noneMatch(other -> other.beats(write)));
  }

  private static int lengthOf(Set<Write> writes, int key) {
    return writes.stream()
        .filter(write -> write.key() == key)
        .mapToInt(Write::length)
        .max()
        .orElse(0);
  }

  private static Set<Write> cells(Set<Write> writes, int key) {
    return filter(writes, write -> write.key() == key && write.isCell());
  }

  private static Set<Write> filter(Set<Write> writes, Predicate<Write> keeps) {
    return Set.of(writes.stream().filter(keeps).toArray(Write[]::new));
  }

  private static Set<Write> union(Set<Write> one, Collection<Write> other) {
    var both = new HashSet<>(one);
    both.addAll(other);
    return Set.copyOf(both);
  }
}
