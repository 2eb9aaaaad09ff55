package dev.verdigris.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// An immutable set of non-negative numbers, stored as ascending ranges that neither overlap nor
/// touch.
///
/// It is used for both versions and sequence numbers. Every operation is at most linear in the
/// number of ranges, which is small when there are few gaps.
public final class RangeSet {
  public static final RangeSet EMPTY = new RangeSet(new long[0]);

  /// An inclusive range.
  ///
  /// @param last less than [Long#MAX_VALUE], so that `last + 1` cannot overflow
  public record Range(long first, long last) {
    public Range {
      if (first < 0 || last < first || last == Long.MAX_VALUE) {
        throw new IllegalArgumentException("invalid range: " + first + " to " + last);
      }
    }
  }

  /// The bounds `first0, last0, first1, last1, …`. Each `first` exceeds the preceding `last` by at
  /// least two.
  private final long[] bounds;

  private RangeSet(long[] bounds) {
    this.bounds = bounds;
  }

  public static RangeSet of(long first, long last) {
    var range = new Range(first, last);
    return new RangeSet(new long[] {range.first(), range.last()});
  }

  public static RangeSet of(VersionRange versions) {
    return of(versions.first().value(), versions.last().value());
  }

  public static RangeSet of(SeqRange seqs) {
    return of(seqs.first().value(), seqs.last().value());
  }

  /// Creates a set from its serialized form.
  ///
  /// @param bounds the first and last number of each range, in ascending order; the array is copied
  /// @throws IllegalArgumentException if ranges touch, overlap, are out of order or contain
  ///     negative numbers
  public static RangeSet ofBounds(long... bounds) {
    boolean ordered = bounds.length % 2 == 0 && (bounds.length == 0 || bounds[0] >= 0);
    for (int i = 1; i < bounds.length && ordered; i++) {
      // Subtracts 1 because adding 1 to the previous bound could overflow.
      ordered = i % 2 == 1 ? bounds[i] >= bounds[i - 1] : bounds[i] - 1 > bounds[i - 1];
    }
    if (!ordered) {
      throw new IllegalArgumentException(
          "range bounds must be non-negative, ascending and non-adjacent pairs: "
              + Arrays.toString(bounds));
    }
    return bounds.length == 0 ? EMPTY : new RangeSet(bounds.clone());
  }

  /// Returns the union of the ranges, which may touch or overlap.
  public static RangeSet ofAll(Collection<Range> ranges) {
    List<Range> sorted = ranges.stream().sorted(Comparator.comparingLong(Range::first)).toList();
    var bounds = new long[2 * sorted.size()];
    int size = 0;
    for (Range range : sorted) {
      if (size == 0 || range.first() > bounds[size - 1] + 1) {
        bounds[size++] = range.first();
        bounds[size++] = range.last();
      } else {
        bounds[size - 1] = Math.max(bounds[size - 1], range.last());
      }
    }
    return new RangeSet(Arrays.copyOf(bounds, size));
  }

  public boolean isEmpty() {
    return bounds.length == 0;
  }

  public int rangeCount() {
    return bounds.length / 2;
  }

  /// Returns the number of elements.
  public long count() {
    long count = 0;
    for (int i = 0; i < bounds.length; i += 2) {
      count += bounds[i + 1] - bounds[i] + 1;
    }
    return count;
  }

  /// Returns the ranges in ascending order.
  public List<Range> ranges() {
    var ranges = new ArrayList<Range>(rangeCount());
    for (int i = 0; i < bounds.length; i += 2) {
      ranges.add(new Range(bounds[i], bounds[i + 1]));
    }
    return ranges;
  }

  public boolean contains(long number) {
    int at = Arrays.binarySearch(bounds, number);
    return at >= 0 || (-at - 1) % 2 == 1;
  }

  /// Returns whether the set contains every number from `first` to `last`.
  public boolean containsAll(long first, long last) {
    for (int i = 0; i < bounds.length; i += 2) {
      if (bounds[i] <= first && last <= bounds[i + 1]) {
        return true;
      }
    }
    return false;
  }

  public boolean containsAll(RangeSet other) {
    return other.minus(this).isEmpty();
  }

  public boolean intersects(long first, long last) {
    for (int i = 0; i < bounds.length; i += 2) {
      if (bounds[i] <= last && first <= bounds[i + 1]) {
        return true;
      }
    }
    return false;
  }

  public RangeSet plus(long first, long last) {
    // Fast path: versions usually arrive in order.
    if (!isEmpty() && first == bounds[bounds.length - 1] + 1) {
      long[] longer = Arrays.copyOf(bounds, bounds.length);
      longer[longer.length - 1] = new Range(first, last).last();
      return new RangeSet(longer);
    }
    return containsAll(first, last) ? this : plus(of(first, last));
  }

  public RangeSet plus(RangeSet other) {
    return isEmpty() ? other : combine(other, (inThis, inOther) -> inThis || inOther);
  }

  public RangeSet minus(long first, long last) {
    if (isEmpty() || first <= bounds[0] && bounds[bounds.length - 1] <= last) {
      return EMPTY;
    }
    return intersects(first, last) ? minus(of(first, last)) : this;
  }

  public RangeSet minus(RangeSet other) {
    return combine(other, (inThis, inOther) -> inThis && !inOther);
  }

  public RangeSet intersect(RangeSet other) {
    return combine(other, (inThis, inOther) -> inThis && inOther);
  }

  private interface Rule {
    boolean keep(boolean inThis, boolean inOther);
  }

  /// Combines two sets by sweeping over the range boundaries of both.
  private RangeSet combine(RangeSet other, Rule rule) {
    var out = new long[bounds.length + other.bounds.length];
    int size = 0;
    int i = 0;
    int j = 0;
    boolean inside = false;
    while (i < bounds.length || j < other.bounds.length) {
      long edge = Math.min(edge(bounds, i), edge(other.bounds, j));
      i += i < bounds.length && edge(bounds, i) == edge ? 1 : 0;
      j += j < other.bounds.length && edge(other.bounds, j) == edge ? 1 : 0;
      boolean included = rule.keep(i % 2 == 1, j % 2 == 1);
      if (included != inside) {
        out[size++] = included ? edge : edge - 1;
        inside = included;
      }
    }
    return new RangeSet(size == out.length ? out : Arrays.copyOf(out, size));
  }

  /// Returns the boundary at an index: a range's first number, or the number after its last.
  private static long edge(long[] bounds, int at) {
    if (at >= bounds.length) {
      return Long.MAX_VALUE;
    }
    return at % 2 == 0 ? bounds[at] : bounds[at] + 1;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RangeSet set && Arrays.equals(bounds, set.bounds);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bounds);
  }

  @Override
  public String toString() {
    var text = new StringBuilder("{");
    for (int i = 0; i < bounds.length; i += 2) {
      text.append(i == 0 ? "" : ", ").append(bounds[i]);
      if (bounds[i] != bounds[i + 1]) {
        text.append("..").append(bounds[i + 1]);
      }
    }
    return text.append('}').toString();
  }
}
