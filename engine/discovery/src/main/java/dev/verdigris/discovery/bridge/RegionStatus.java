package dev.verdigris.discovery.bridge;

/// How current a cluster's copy of another region is, as stored in `bridge_regions`.
public enum RegionStatus {
  /// All changes of the region arrive.
  CURRENT,
  /// A bridge of the region is paused or failing, but changes of health arrive.
  HELD,
  /// A gateway of the region is reachable, but none exports its services.
  STALE,
  /// No gateway of the region is reachable.
  UNREACHABLE,
  /// No gateway of this region imports, or a later release or a client has stored another value.
  UNKNOWN;

  public static RegionStatus of(String label) {
    return Labels.parse(label, values(), UNKNOWN);
  }

  /// Returns whether the region's changes of health do not arrive.
  boolean isSilent() {
    return this != CURRENT && this != HELD;
  }

  @Override
  public String toString() {
    return Labels.of(this);
  }
}
