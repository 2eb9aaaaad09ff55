package dev.verdigris.model;

/// An inclusive range of sequence numbers within one transaction.
public record SeqRange(Seq first, Seq last) {
  public SeqRange {
    if (first.isAfter(last)) {
      throw new IllegalArgumentException(
          "invalid range of sequence numbers: " + first + " to " + last);
    }
  }

  public static SeqRange of(long first, long last) {
    return new SeqRange(new Seq(first), new Seq(last));
  }

  /// Returns the range from 0 to `last`, which covers a whole transaction.
  public static SeqRange upTo(Seq last) {
    return new SeqRange(Seq.ZERO, last);
  }

  @Override
  public String toString() {
    return first + ".." + last;
  }
}
