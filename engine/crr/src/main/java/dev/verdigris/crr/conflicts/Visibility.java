package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.Contender.Entry;
import dev.verdigris.crr.conflicts.UniqueRows.Claim;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.model.PackedKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/// Decides which rows are hidden when rows compete for unique values and an expression may fail on
/// a placeholder.
///
/// All rows start as visible, and each value goes to its best claim. The [first][Contender] row
/// that cannot be stored with the resulting placeholders is hidden, and its values go to the next
/// claims. When all remaining rows can be stored, those that find no free placeholder are hidden
/// too. This repeats until no further row is hidden. It terminates because a hidden row never
/// returns, and it reads nothing but the rows' cells, so all nodes decide alike.
final class Visibility {
  /// The claims of the rows that are not hidden, the winner first.
  private final Map<Entry, TreeSet<Claim>> claims = new HashMap<>();

  private final Map<PackedKey, Contender> rows = new HashMap<>();

  private Visibility(Collection<Contender> contenders) {
    for (Contender row : contenders) {
      rows.put(row.key(), row);
      row.claims().forEach((entry, claim) -> claimsTo(entry).add(claim));
    }
  }

  /// The result of [#decide].
  ///
  /// @param visible the visible rows, each with the unique keys that it has lost
  /// @param lacksPlaceholders whether a row is hidden because all its placeholders are taken
  record Decision(Map<PackedKey, List<UniqueKey>> visible, boolean lacksPlaceholders) {}

  /// @param contenders rows that share no value with any other row. They must include all rows that
  ///     need a placeholder that [may collide][UniqueKey#placeholdersMayCollide]
  /// @param table the table, without the contenders
  /// @param canStore whether the table can store a row with placeholders for these keys
  static Decision decide(
      Collection<Contender> contenders,
      UniqueRows table,
      BiPredicate<PackedKey, List<UniqueKey>> canStore) {
    var contest = new Visibility(contenders);
    var visible = new HashMap<PackedKey, List<UniqueKey>>();
    var untested = new TreeSet<>(contenders);
    boolean lacksPlaceholders = false;
    while (!untested.isEmpty()) {
      Contender row = untested.removeFirst();
      List<UniqueKey> lost = contest.lostBy(row);
      if (canStore.test(row.key(), lost)) {
        visible.put(row.key(), lost);
      } else {
        visible.remove(row.key());
        contest.withdraw(row, untested);
      }
      if (untested.isEmpty()) {
        List<Contender> unplaced = contest.withoutPlaceholder(visible.keySet(), table);
        for (Contender hidden : unplaced) {
          visible.remove(hidden.key());
          contest.withdraw(hidden, untested);
        }
        unplaced.forEach(untested::remove);
        lacksPlaceholders |= !unplaced.isEmpty();
      }
    }
    return new Decision(visible, lacksPlaceholders);
  }

  /// Assigns placeholders in key order, as [Uniqueness] does, and returns the rows that get none.
  private List<Contender> withoutPlaceholder(Set<PackedKey> visible, UniqueRows table) {
    var assigned = new HashSet<Entry>();
    var unplaced = new ArrayList<Contender>();
    for (PackedKey key : new TreeSet<>(visible)) {
      Contender row = Objects.requireNonNull(rows.get(key));
      var own = new ArrayList<Optional<Entry>>();
      row.claims()
          .forEach((entry, claim) -> {
            if (entry.unique().placeholdersMayCollide() && !isWinner(row, entry)) {
              own.add(
                  table
                      .freePlaceholders(entry.unique(), claim)
                      .filter(free -> claimsTo(free).isEmpty() && !assigned.contains(free))
                      .findFirst());
            }
          });
      if (own.contains(Optional.<Entry>empty())) {
        unplaced.add(row);
      } else {
        own.forEach(placeholder -> placeholder.ifPresent(assigned::add));
      }
    }
    return unplaced;
  }

  private List<UniqueKey> lostBy(Contender row) {
    return row.claims().keySet().stream()
        .filter(entry -> !isWinner(row, entry))
        .map(Entry::unique)
        .toList();
  }

  /// @param newWinners receives the rows that win a value instead
  private void withdraw(Contender row, Collection<Contender> newWinners) {
    row.claims()
        .forEach((entry, claim) -> {
          boolean wasWinner = isWinner(row, entry);
          SortedSet<Claim> remaining = claimsTo(entry);
          remaining.remove(claim);
          if (wasWinner && !remaining.isEmpty()) {
            newWinners.add(Objects.requireNonNull(rows.get(remaining.first().row())));
          }
        });
  }

  private boolean isWinner(Contender row, Entry entry) {
    return claimsTo(entry).first().row().equals(row.key());
  }

  private SortedSet<Claim> claimsTo(Entry entry) {
    return claims.computeIfAbsent(entry, _ -> new TreeSet<>(Claim.winnerFirst(entry.unique())));
  }
}
