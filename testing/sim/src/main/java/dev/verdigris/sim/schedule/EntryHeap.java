package dev.verdigris.sim.schedule;

import dev.verdigris.sim.schedule.Schedule.Entry;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Entries by time, and those of the same moment in the order in which they were added.
///
/// A heap in which each place has four below it. Times stand in arrays of their own, so that
/// comparing them reads none of the entries, which lie all over the memory of a large simulation.
final class EntryHeap {
  private static final int BELOW = 4;

  private long[] nanos = new long[1024];
  private long[] numbers = new long[1024];
  private @Nullable Entry[] entries = new @Nullable Entry[1024];
  private int size;
  private long addedCount;

  boolean isEmpty() {
    return size == 0;
  }

  /// When the first is due; there must be one.
  long firstNanos() {
    return nanos[0];
  }

  void add(long atNanos, Entry entry) {
    if (size == entries.length) {
      nanos = Arrays.copyOf(nanos, 2 * size);
      numbers = Arrays.copyOf(numbers, 2 * size);
      entries = Arrays.copyOf(entries, 2 * size);
    }
    long number = addedCount++;
    int place = size++;
    while (place > 0 && isBefore(atNanos, number, (place - 1) / BELOW)) {
      int above = (place - 1) / BELOW;
      move(above, place);
      place = above;
    }
    put(place, atNanos, number, entry);
  }

  /// Not of an empty heap.
  Entry removeFirst() {
    Entry first = Objects.requireNonNull(entries[0]);
    size--;
    long lastNanos = nanos[size];
    long lastNumber = numbers[size];
    Entry last = entries[size];
    entries[size] = null;
    if (size > 0) {
      int place = 0;
      int next = firstBelow(0);
      while (next < size && !isBefore(lastNanos, lastNumber, next)) {
        move(next, place);
        place = next;
        next = firstBelow(place);
      }
      put(place, lastNanos, lastNumber, last);
    }
    return first;
  }

  /// The first due of those below a place; not less than the size if there are none.
  private int firstBelow(int place) {
    int first = BELOW * place + 1;
    int end = Math.min(first + BELOW, size);
    for (int other = first + 1; other < end; other++) {
      if (isBefore(nanos[other], numbers[other], first)) {
        first = other;
      }
    }
    return first;
  }

  private boolean isBefore(long atNanos, long number, int place) {
    return atNanos < nanos[place] || atNanos == nanos[place] && number < numbers[place];
  }

  private void move(int from, int to) {
    put(to, nanos[from], numbers[from], entries[from]);
  }

  private void put(int place, long atNanos, long number, @Nullable Entry entry) {
    nanos[place] = atNanos;
    numbers[place] = number;
    entries[place] = entry;
  }
}
