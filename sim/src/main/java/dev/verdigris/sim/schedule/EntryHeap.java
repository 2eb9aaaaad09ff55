package dev.verdigris.sim.schedule;

import dev.verdigris.sim.schedule.Schedule.Entry;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A priority queue of entries ordered by time, and by insertion order for equal times.
///
/// It is a 4-ary heap. The keys are stored in separate arrays so that comparisons do not
/// dereference the entries, which are scattered across the heap of a large simulation.
final class EntryHeap {
  private static final int ARITY = 4;

  private long[] nanos = new long[1024];
  private long[] numbers = new long[1024];
  private @Nullable Entry[] entries = new @Nullable Entry[1024];
  private int size;
  private long addedCount;

  boolean isEmpty() {
    return size == 0;
  }

  /// Returns the time of the first entry. The queue must not be empty.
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
    int index = size++;
    while (index > 0 && isBefore(atNanos, number, (index - 1) / ARITY)) {
      int parent = (index - 1) / ARITY;
      move(parent, index);
      index = parent;
    }
    put(index, atNanos, number, entry);
  }

  /// Removes and returns the first entry. The queue must not be empty.
  Entry removeFirst() {
    Entry first = Objects.requireNonNull(entries[0]);
    size--;
    long lastNanos = nanos[size];
    long lastNumber = numbers[size];
    Entry last = entries[size];
    entries[size] = null;
    if (size > 0) {
      int index = 0;
      int next = earliestChild(0);
      while (next < size && !isBefore(lastNanos, lastNumber, next)) {
        move(next, index);
        index = next;
        next = earliestChild(index);
      }
      put(index, lastNanos, lastNumber, last);
    }
    return first;
  }

  /// Returns the index of the earliest child, which is at least `size` if there are no children.
  private int earliestChild(int index) {
    int first = ARITY * index + 1;
    int end = Math.min(first + ARITY, size);
    for (int other = first + 1; other < end; other++) {
      if (isBefore(nanos[other], numbers[other], first)) {
        first = other;
      }
    }
    return first;
  }

  private boolean isBefore(long atNanos, long number, int index) {
    return atNanos < nanos[index] || atNanos == nanos[index] && number < numbers[index];
  }

  private void move(int from, int to) {
    put(to, nanos[from], numbers[from], entries[from]);
  }

  private void put(int index, long atNanos, long number, @Nullable Entry entry) {
    nanos[index] = atNanos;
    numbers[index] = number;
    entries[index] = entry;
  }
}
