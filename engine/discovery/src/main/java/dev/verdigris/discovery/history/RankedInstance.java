package dev.verdigris.discovery.history;

import dev.verdigris.discovery.catalog.Ranking.Rank;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import org.jspecify.annotations.Nullable;

/// An instance, and how lookups treat it.
///
/// @param rank null if it is left out
/// @param isFailover whether it replaces the instances of this node's datacenter
record RankedInstance(Instance instance, @Nullable Rank rank, boolean isFailover) {
  /// Ranks an instance that is no fallback. The first rank does not depend on other instances.
  static @Nullable RankedInstance of(@Nullable Instance instance) {
    if (instance == null) {
      return null;
    }
    boolean isCurrent =
        instance.status() != Status.CRITICAL && instance.scope() != Instance.Scope.LAST_KNOWN;
    return new RankedInstance(instance, isCurrent ? Rank.CURRENT : null, false);
  }

  /// Returns the first reported check that has the instance's status, unless that is passing.
  @Nullable Check failingCheck() {
    if (instance.status() != Status.PASSING) {
      for (Check each : instance.reportedChecks()) {
        if (each.status() == instance.status()) {
          return each;
        }
      }
    }
    return null;
  }

  /// Returns whether the difference deserves an entry. Of a check's outputs, only the first does.
  boolean differsFrom(RankedInstance before) {
    if (rank != before.rank
        || instance.status() != before.instance.status()
        || !RegistrationDifference.describe(before.instance, instance).isEmpty()) {
      return true;
    }
    Check old = before.failingCheck();
    Check now = failingCheck();
    if (old == null || now == null) {
      return old != null || now != null;
    }
    return !old.id().equals(now.id()) || (old.output().isEmpty() && !now.output().isEmpty());
  }

  String address() {
    int port = instance.service().port();
    return port == 0 ? instance.address() : Names.hostAndPort(instance.address(), port);
  }
}
