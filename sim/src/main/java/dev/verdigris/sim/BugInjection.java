package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Effect;
import java.util.List;
import java.util.SortedMap;

/// Injects deliberate bugs between a node and its environment, so that tests can verify that the
/// checks detect them. The default methods change nothing.
interface BugInjection {
  BugInjection NONE = new BugInjection() {};

  /// Returns the effects to perform in place of one that `host` requested. The list may be empty.
  default List<Effect> filterEffect(int host, Effect effect) {
    return List.of(effect);
  }

  /// Returns whether the repairs that verification decides on are discarded.
  default boolean dropsRepairs() {
    return false;
  }

  /// Returns whether a stale node adopts its peer's horizon without comparing any key.
  default boolean skipsKeyComparison() {
    return false;
  }

  /// Returns the changesets that reach the database in place of `batch`.
  default List<Changeset> filterBatch(int host, List<Changeset> batch) {
    return batch;
  }

  /// Returns the statements that the database of `host` runs in place of a client's transaction.
  default List<Workload.Sql> filterStatements(int host, List<Workload.Sql> statements) {
    return statements;
  }

  /// Returns the version vector entries that are reported to the node in place of the real ones.
  default SortedMap<ActorId, ActorVersions> filterVersions(
      int host, SortedMap<ActorId, ActorVersions> versionVector) {
    return versionVector;
  }
}
