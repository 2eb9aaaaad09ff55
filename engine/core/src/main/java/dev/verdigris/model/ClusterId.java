package dev.verdigris.model;

import org.jspecify.annotations.Nullable;

/// Identifies a node's cluster and its subgroup within that cluster. Nodes that differ in either
/// ignore each other.
///
/// @param value the cluster ID, from 0 (the default) to 65,535
/// @param memberId the subgroup, from 0 to 65,535; null if not configured, which is a separate
///     subgroup
public record ClusterId(int value, @Nullable Integer memberId) {
  private static final int VALUE_MAX = 0xffff;
  private static final int VALUE_BITS = 16;

  public static final ClusterId DEFAULT = new ClusterId(0);

  public ClusterId {
    requireInRange("cluster ID", value);
    if (memberId != null) {
      requireInRange("member ID", memberId);
    }
  }

  public ClusterId(int value) {
    this(value, null);
  }

  private static void requireInRange(String label, int number) {
    if (number < 0 || number > VALUE_MAX) {
      throw new IllegalArgumentException(label + " " + number + " is outside 0.." + VALUE_MAX);
    }
  }

  /// Returns both IDs as the single number that is sent and stored. The low 16 bits are the cluster
  /// ID; the higher bits are the member ID plus 1, or 0 if there is none.
  public long packed() {
    return value | (memberId == null ? 0L : memberId + 1L) << VALUE_BITS;
  }

  /// @throws IllegalArgumentException if `packed` is not a valid result of [#packed]
  public static ClusterId ofPacked(long packed) {
    long member = packed >>> VALUE_BITS;
    if (member > VALUE_MAX + 1L) {
      throw new IllegalArgumentException("packed cluster ID " + packed + " is out of range");
    }
    return new ClusterId((int) packed & VALUE_MAX, member == 0 ? null : (int) member - 1);
  }

  @Override
  public String toString() {
    return memberId == null ? Integer.toString(value) : value + "." + memberId;
  }
}
