package dev.verdigris.crdt;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;

/// Identifies the transaction that wrote a cell or sentinel.
///
/// Stamps are ordered by site and then by version. The order is an arbitrary tie-breaker, not a
/// time order.
public record Stamp(ActorId site, DbVersion version) implements Comparable<Stamp> {
  @Override
  public int compareTo(Stamp other) {
    int bySite = site.compareTo(other.site);
    return bySite != 0 ? bySite : version.compareTo(other.version);
  }

  public boolean isAfter(Stamp other) {
    return compareTo(other) > 0;
  }
}
