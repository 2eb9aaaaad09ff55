package dev.verdigris.protocol;

/// Specifies how a node relays a rumor that it receives for the first time. A node that has already
/// seen the rumor ignores the instruction.
public sealed interface RelayInstruction {
  /// Apply the changeset without relaying it.
  Hops NONE = new Hops(0);

  /// Relay the rumor to random peers.
  ///
  /// @param remaining how many more times the rumor may be relayed; at least 0
  record Hops(int remaining) implements RelayInstruction {}

  /// Relay the rumor to one of several equal parts of every zone.
  ///
  /// @param part from 0
  record Share(int part, int parts) implements RelayInstruction {
    /// @throws IllegalArgumentException if the part does not exist, or there are too many
    public Share {
      if (part < 0 || part >= parts || parts > Slice.SIBLINGS_MAX) {
        throw new IllegalArgumentException("invalid relay share: " + part + " of " + parts);
      }
    }
  }

  /// Relay the rumor to every member whose position is between `first` and `last`. Positions are
  /// defined by `dev.verdigris.broadcast.ClusterMap`: the latency zone in the high 32 bits and a
  /// hash of the actor ID in the low 32. A slice therefore means the same to nodes with different
  /// member lists.
  ///
  /// @param siblings the number of equal slices, including this one, into which the zone was
  ///     divided, each with its own relay. The recipient sends one copy to each sibling relay, so
  ///     the first copy to reach the zone serves all of it. 0 if there are no sibling relays
  record Slice(long first, long last, int siblings) implements RelayInstruction {
    /// The highest valid position.
    public static final long POSITION_MAX = (1L << 60) - 1;

    public static final int SIBLINGS_MAX = 16;

    /// @throws IllegalArgumentException if the range or the number of siblings is invalid
    public Slice {
      if (first < 0
          || last < first
          || last > POSITION_MAX
          || siblings < 0
          || siblings > SIBLINGS_MAX) {
        throw new IllegalArgumentException(
            "invalid relay slice: positions=" + first + ".." + last + " siblings=" + siblings);
      }
    }

    public boolean contains(long position) {
      return position >= first && position <= last;
    }
  }
}
