package dev.verdigris.position;

import dev.verdigris.model.Position;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Items that each wait for one position, in an order that makes a check independent of their number.
final class PendingPositions<T> {
  private final TreeMap<Position, Set<T>> items = new TreeMap<>();

  void add(Position position, T item) {
    items.computeIfAbsent(position, _ -> new LinkedHashSet<>()).add(item);
  }

  void remove(Position position, T item) {
    Set<T> same = items.get(position);
    if (same != null && same.remove(item) && same.isEmpty()) {
      items.remove(position);
    }
  }

  List<T> at(Position position) {
    Set<T> same = items.get(position);
    return same == null ? List.of() : List.copyOf(same);
  }

  /// Removes the items whose positions are applied, and passes them to `action`, which may add items.
  void drain(Predicate<Position> isApplied, BiConsumer<Position, T> action) {
    Position next = items.isEmpty() ? null : items.firstKey();
    while (next != null) {
      Position position = next;
      if (isApplied.test(position)) {
        Objects.requireNonNull(items.remove(position))
            .forEach(item -> action.accept(position, item));
        next = items.higherKey(position);
      } else { // The later positions of the epoch include this one.
        next = items.higherKey(position.endOfEpoch());
      }
    }
  }

  /// Returns the number of distinct positions.
  int size() {
    return items.size();
  }

  boolean isEmpty() {
    return items.isEmpty();
  }
}
