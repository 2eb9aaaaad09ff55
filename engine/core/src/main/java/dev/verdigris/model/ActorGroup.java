package dev.verdigris.model;

/// The actors whose IDs begin with the same hexadecimal digits.
///
/// @param prefix those digits as a number
/// @param digits their number, from 0 to [#DIGITS_MAX]
public record ActorGroup(long prefix, int digits) {
  public static final int DIGITS_MAX = 15;

  /// The number of subgroups of a group.
  public static final int FANOUT = 16;

  public static final ActorGroup ALL = new ActorGroup(0, 0);

  public ActorGroup {
    if (digits < 0 || digits > DIGITS_MAX || prefix >>> 4 * digits != 0) {
      throw new IllegalArgumentException(
          "invalid actor group: prefix=" + prefix + " digits=" + digits);
    }
  }

  /// Returns the digit of an ID at an index from 0.
  static int digitOf(ActorId actor, int index) {
    return (int) (actor.high() >>> 60 - 4 * index) & FANOUT - 1;
  }

  int digit(int index) {
    return (int) (prefix >>> 4 * (digits - 1 - index)) & FANOUT - 1;
  }

  public boolean contains(ActorId actor) {
    return digits == 0 || actor.high() >>> Long.SIZE - 4 * digits == prefix;
  }

  public boolean canSplit() {
    return digits < DIGITS_MAX;
  }

  public ActorGroup subgroup(int digit) {
    return new ActorGroup(prefix << 4 | digit, digits + 1);
  }

  /// Summarizes the records of a group.
  ///
  /// @param hash the sum of their [hashes][ActorRecord#hash]
  public record Digest(long actors, long hash) {
    public static final Digest EMPTY = new Digest(0, 0);
  }
}
