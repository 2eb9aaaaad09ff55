package dev.verdigris.crr.actions;

import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.conflicts.PendingAction;
import dev.verdigris.crr.conflicts.Uniqueness;
import dev.verdigris.crr.references.Orphans;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.SiteVersion;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.DbVersion;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Selects the constraint actions to run: those that a merge justifies, or all that an operator requests.
public final class ActionPlanner {
  private final EngineSql sql;
  private final VersionLog log;
  private final Conflicts conflicts;
  private final Orphans orphans;
  private final Uniqueness uniqueness;

  public ActionPlanner(
      EngineSql sql, VersionLog log, Conflicts conflicts, Orphans orphans, Uniqueness uniqueness) {
    this.sql = sql;
    this.log = log;
    this.conflicts = conflicts;
    this.orphans = orphans;
    this.uniqueness = uniqueness;
  }

  /// Returns the actions that this node must run for the merge that it has just committed.
  ///
  /// @param localHead the last local version before the merge
  public List<PendingAction> afterMerge(List<SiteVersion> merged, DbVersion localHead) {
    Set<Conflict> candidates = conflicts.takeCandidates();
    if (candidates.isEmpty() || localHead.value() == 0) {
      return List.of();
    }
    var evidence = new ConcurrencyEvidence(sql, log, merged, localHead.value());
    return candidates.stream()
        .filter(conflicts::isListed)
        .flatMap(conflict -> Stream.ofNullable(actionFor(conflict)))
        .filter(evidence::justifies)
        .toList();
  }

  /// Returns the action for a listed conflict, whether or not concurrent writes have caused it.
  ///
  /// @return null if the schema prescribes none
  public @Nullable PendingAction actionFor(Conflict conflict) {
    return switch (conflict.kind()) {
      case REFERENCE -> orphans.actionFor(conflict);
      case UNIQUE -> uniqueness.actionFor(conflict);
      case CHECK, EXPRESSION -> null;
    };
  }
}
