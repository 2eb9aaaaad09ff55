package dev.verdigris.model;

/// The sequence number of a changed row within its transaction.
///
/// All changes to one row share a sequence number, whereas cr-sqlite numbers individual cells. The
/// number is the row's index in the version's list of changed keys, so it need not be stored with
/// each cell.
///
/// @param value starts at 0 and is less than [Long#MAX_VALUE]
public record Seq(long value) implements Comparable<Seq> {
  public static final Seq ZERO = new Seq(0);

  public Seq {
    if (value < 0 || value == Long.MAX_VALUE) {
      throw new IllegalArgumentException("seq " + value + " is out of range");
    }
  }

  public Seq next() {
    return new Seq(value + 1);
  }

  public boolean isAfter(Seq other) {
    return value > other.value;
  }

  @Override
  public int compareTo(Seq other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}
