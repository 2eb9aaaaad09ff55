package dev.verdigris.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.SqlValue;
import dev.verdigris.verify.Difference.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Decides whether one replica's state of a row is wrong, given the states of several replicas.
///
/// The clocks decide first: the right state is the merge of all copies, limited to the versions
/// that the replica [claims][RowCopy#claims]. Where copies contradict each other although their
/// clocks agree, a strict majority of at least two decides.
final class RowJudge {
  private static final int MAJORITY_MIN = 2;

  private final RowCopy subject;
  private final RowState row;
  private final List<RowCopy> intact;

  /// The greatest causal length of an intact copy, and the copies that have it.
  private final long top;

  private final List<RowCopy> leaders;

  /// Whether some replica may have collected the leaders' tombstone, or one that deleted their row.
  private final boolean mayBeCollected;

  private RowJudge(RowCopy subject, List<RowCopy> copies) {
    this.subject = subject;
    row = subject.row();
    intact = copies.stream().filter(copy -> !copy.row().isDamaged()).toList();
    top = intact.stream().mapToLong(copy -> copy.row().causalLength()).max().orElse(0);
    leaders = intact.stream().filter(copy -> copy.row().causalLength() == top).toList();
    mayBeCollected = copies.stream().anyMatch(copy -> copy.initialCausalLength() > top);
  }

  /// @param copies all copies, including `subject`
  static Verdict judge(RowCopy subject, List<RowCopy> copies) {
    var judge = new RowJudge(subject, copies);
    List<RowCopy> objectors = judge.intact.stream().filter(judge::contestsCausalLength).toList();
    if (hasMajority(objectors.size(), judge.leaders.size())) {
      UnaryOperator<RowCopy> demote =
          copy -> judge.leaders.contains(copy) ? copy.withoutClock() : copy;
      return judge(demote.apply(subject), copies.stream().map(demote).toList());
    }
    if (!hasMajority(judge.leaders.size(), objectors.size())
        && objectors.stream().anyMatch(judge::sharesWriterWithLeader)
        && (objectors.contains(subject) || judge.leaders.contains(subject))) {
      return new Verdict.Undecided(Kind.ALTERED_VALUE, List.of());
    }
    return subject.row().isDamaged() ? judge.judgeDamaged() : judge.judgeIntact();
  }

  /// Returns whether a copy suggests that the leaders' causal length was altered: it has merged
  /// their insertion or deletion, and yet shows the same or a later one at a lower causal length.
  private boolean contestsCausalLength(RowCopy copy) {
    Stamp own = copy.row().sentinel();
    return own != null
        && copy.row().causalLength() < top
        && (copy.row().isAlive() || top % 2 != 0)
        && leaders.stream()
            .allMatch(leader -> {
              Stamp theirs = leader.row().sentinel();
              return theirs != null
                  && copy.claims(theirs)
                  && (own.equals(theirs) || copy.wroteLater(own, leader, theirs));
            });
  }

  /// The counters of one actor's writes never decrease, so one of the two clocks must be wrong.
  private boolean sharesWriterWithLeader(RowCopy objector) {
    Stamp own = Objects.requireNonNull(objector.row().sentinel());
    return own.site().equals(Objects.requireNonNull(leaders.getFirst().row().sentinel()).site());
  }

  private Verdict judgeIntact() {
    if (top % 2 == 0) {
      // Without the tombstone, the subject's next insert of the key would lose to it.
      boolean lacksTombstone = row.causalLength() < top && !mayBeCollected;
      return row.isAlive() || lacksTombstone ? applyDeletion(Kind.MISSED_WRITE) : Verdict.CORRECT;
    }
    if (mayBeCollected && row.causalLength() < top && mayLeadersBeStale()) {
      return Verdict.IN_FLIGHT;
    }
    if (row.causalLength() == top) {
      return mergeCells(row.cells(), row.sentinel(), Kind.MISSED_WRITE);
    }
    return replaceRow(row.causalLength() == 0 ? Kind.MISSING_ROW : Kind.MISSED_WRITE);
  }

  private Verdict judgeDamaged() {
    Kind kind =
        !row.isAlive()
            ? Kind.EXTRA_ROW
            : hasWrittenValues() ? Kind.ALTERED_VALUE : Kind.MISSING_ROW;
    if (row.causalLength() < top) {
      return top % 2 == 0 ? applyDeletion(kind) : replaceRow(kind);
    }
    if (row.causalLength() == 0) {
      return hasMajority(intact.size(), 1)
          ? new Verdict.Wrong(kind, List.of(), RowState.absent(row.key()))
          : new Verdict.Undecided(kind, List.of());
    }
    if (!row.isAlive() && top % 2 == 0 && !intact.isEmpty()) {
      return wrong(kind, List.of(), row.causalLength(), row.sentinel(), row.cells());
    }
    if (row.causalLength() == top && leadersHaveEveryCell()) {
      return replaceRow(kind);
    }
    return intact.stream().allMatch(copy -> copy.claimsAll(row))
        ? new Verdict.Undecided(kind, List.of())
        : Verdict.IN_FLIGHT;
  }

  /// Returns whether the damaged row still has the right values, so that only what its table shows
  /// for one of them is wrong. A row that is missing has NULLs.
  private boolean hasWrittenValues() {
    return row.cells().values().stream().anyMatch(cell -> !cell.value().equals(SqlValue.NULL))
        && row.cells().entrySet().stream()
            .allMatch(own -> own.getValue().hasSameContent(elect(own.getKey())));
  }

  /// Returns whether replacing the subject's row with the leaders' would take back no write.
  private boolean leadersHaveEveryCell() {
    return row.cells().entrySet().stream()
        .allMatch(own -> {
          CellState right = elect(own.getKey());
          return right != null
              && right.columnVersion() >= own.getValue().columnVersion()
              && subject.claims(right.stamp());
        });
  }

  private Verdict applyDeletion(Kind kind) {
    Stamp deletion = claimedSentinel();
    return deletion != null && leadersHaveSeenSubject()
        ? wrong(kind, List.of(), top, deletion, Collections.emptySortedMap())
        : Verdict.IN_FLIGHT;
  }

  private Verdict replaceRow(Kind kind) {
    return leadersHaveSeenSubject()
        ? mergeCells(Collections.emptySortedMap(), claimedSentinel(), kind)
        : Verdict.IN_FLIGHT;
  }

  /// A write that no leader has merged is not discarded. It may belong to a joining node of release
  /// 0.4.0, which raises the causal length of its rows later.
  private boolean leadersHaveSeenSubject() {
    return leaders.stream()
        .anyMatch(leader -> row.stamps().stream().allMatch(leader.current()::contains));
  }

  private @Nullable Stamp claimedSentinel() {
    return leaders.stream()
        .map(leader -> leader.row().sentinel())
        .filter(sentinel -> sentinel != null && subject.claims(sentinel))
        .max(Comparator.naturalOrder())
        .orElse(null);
  }

  /// Returns whether the replicas with the row may yet learn of its deletion. If not, a lost row and a
  /// missed deletion look the same once the tombstone is collected, and the row is restored.
  private boolean mayLeadersBeStale() {
    List<RowCopy> without =
        intact.stream()
            .filter(copy -> copy.row().causalLength() < top)
            .filter(copy -> leaders.stream().anyMatch(leader -> copy.claimsAny(leader.row())))
            .toList();
    return leaders.stream().noneMatch(leader -> without.stream().allMatch(leader::hasDeletionsOf));
  }

  /// Adds the leaders' winning cells to those that the subject keeps.
  private Verdict mergeCells(
      SortedMap<String, CellState> kept, @Nullable Stamp sentinel, Kind kind) {
    var columns = new TreeSet<String>();
    leaders.forEach(leader -> columns.addAll(leader.row().cells().keySet()));
    // Replicas collect the cells of dropped columns at different times.
    if (row.causalLength() == top && !row.isDamaged()) {
      columns.removeIf(subject.droppedColumns()::contains);
    }
    var cells = new TreeMap<>(kept);
    var replaced = new ArrayList<String>();
    var disputed = new ArrayList<String>();
    boolean isAltered = false;
    boolean isWaiting = false;
    for (String column : columns) {
      CellState own = kept.get(column);
      CellState right = elect(column);
      if (right == null) {
        if (subject.claims(greatest(column).stamp())) {
          disputed.add(column);
        } else {
          isWaiting = true;
        }
      } else if (!right.hasSameContent(own)) {
        if (subject.claims(right.stamp())) {
          cells.put(column, right);
          replaced.add(column);
          isAltered |=
              own != null
                  && (own.stamp().equals(right.stamp())
                      || CellState.MERGE_ORDER.compare(own, right) > 0);
        } else {
          isWaiting = true;
        }
      }
    }
    boolean keepsRow = row.causalLength() == top && !row.isDamaged();
    if (!replaced.isEmpty() || !keepsRow && sentinel != null) {
      return wrong(
          isAltered ? Kind.ALTERED_VALUE : kind,
          keepsRow ? replaced : List.of(),
          top,
          sentinel,
          cells);
    }
    if (!disputed.isEmpty()) {
      return new Verdict.Undecided(keepsRow ? Kind.ALTERED_VALUE : kind, disputed);
    }
    return keepsRow && !isWaiting ? Verdict.CORRECT : Verdict.IN_FLIGHT;
  }

  /// Returns the right cell of a column, or null if the leaders contradict each other without a
  /// majority or have no such cell.
  ///
  /// The greatest cell is contested by copies of the same write with other content. It is also
  /// contested by replicas that have merged it and resolved a tie against it, since an altered
  /// value can win a tie that the written value lost. The same goes for a later write, which loses
  /// to an altered column version.
  private @Nullable CellState elect(String column) {
    if (leaders.stream().noneMatch(leader -> leader.row().cells().containsKey(column))) {
      return null;
    }
    CellState greatest = greatest(column);
    if (isForked(greatest.stamp())) {
      return greatest;
    }
    var votes = new ArrayList<CellState>();
    boolean isContradicted = false;
    for (RowCopy leader : leaders) {
      CellState cell = leader.row().cells().get(column);
      if (cell == null) {
        continue;
      }
      boolean isSameWrite = cell.stamp().equals(greatest.stamp());
      boolean isLater =
          cell.columnVersion() < greatest.columnVersion()
              && leader.claims(greatest.stamp())
              && leaders.stream()
                  .anyMatch(other -> leader.wroteLater(cell.stamp(), other, greatest.stamp()));
      isContradicted |=
          isSameWrite && !cell.hasSameContent(greatest)
              || isLater && cell.stamp().site().equals(greatest.stamp().site());
      if (isSameWrite
          || isLater
          || cell.hasSameContent(greatest)
          || cell.columnVersion() == greatest.columnVersion() && leader.claims(greatest.stamp())) {
        votes.add(cell);
      }
    }
    votes.sort(CellState.MERGE_ORDER.reversed());
    for (CellState candidate : votes) {
      long inFavor = votes.stream().filter(candidate::hasSameContent).count();
      if (hasMajority(inFavor, votes.size() - inFavor)) {
        return candidate;
      }
    }
    return isContradicted ? null : greatest;
  }

  /// Returns whether the leaders know different transactions under one version, because its actor
  /// was cloned. Both writes are genuine then, and the merge rule decides between them.
  private boolean isForked(Stamp stamp) {
    return leaders.stream()
            .flatMap(leader -> leader.row().positions().stream())
            .filter(position -> position.stamp().equals(stamp))
            .map(LogPosition::timestamp)
            .distinct()
            .count()
        > 1;
  }

  private CellState greatest(String column) {
    return leaders.stream()
        .map(leader -> leader.row().cells().get(column))
        .filter(Objects::nonNull)
        .max(CellState.MERGE_ORDER)
        .orElseThrow();
  }

  private static boolean hasMajority(long inFavor, long against) {
    return inFavor >= MAJORITY_MIN && inFavor > against;
  }

  private Verdict wrong(
      Kind kind,
      List<String> columns,
      long causalLength,
      @Nullable Stamp sentinel,
      SortedMap<String, CellState> cells) {
    var target = new RowState(row.key(), causalLength, sentinel, cells, false, List.of());
    var positions = new TreeMap<Stamp, LogPosition>();
    for (RowCopy leader : leaders) {
      leader
          .row()
          .positions()
          .forEach(position -> positions.putIfAbsent(position.stamp(), position));
    }
    positions.keySet().retainAll(target.stamps());
    return new Verdict.Wrong(kind, columns, target.withPositions(List.copyOf(positions.values())));
  }
}
