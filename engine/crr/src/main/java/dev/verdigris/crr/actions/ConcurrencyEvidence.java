package dev.verdigris.crr.actions;

import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.conflicts.PendingAction;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.SiteVersion;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether one merge proves that concurrent writes have caused a violation.
///
/// A violation alone proves nothing, because the write that avoids it may not have arrived. The
/// proof is that this node made the latest of the writes, in Lamport time, and has only now merged
/// another one:
///
/// - This node had not applied the other write when it wrote.
/// - The other node had not applied this node's write, or its own would have the later time.
///
/// Of two concurrent writes, one is always the later, so one of the two nodes gets this proof.
final class ConcurrencyEvidence {
  private final VersionLog log;
  private final Set<SiteVersion> merged;
  private final long localHead;

  /// The local versions up to this one may have been restored, or returned by peers. What this node
  /// had applied when it wrote them is unknown.
  private final long restoredHead;

  /// @param localHead the last local version before the merge
  ConcurrencyEvidence(EngineSql sql, VersionLog log, List<SiteVersion> merged, long localHead) {
    this.log = log;
    this.merged = Set.copyOf(merged);
    this.localHead = localHead;
    restoredHead = sql.query("SELECT head FROM __vg_book WHERE site = ?1", Sites.OWN).number();
  }

  boolean justifies(PendingAction action) {
    if (action.rowWrites() == null || action.winnerWrites() == null) {
      return false;
    }
    Timestamp latest = Timestamp.ZERO;
    var localTimes = new ArrayList<Timestamp>();
    boolean hasMergedWrite = false;
    for (SiteVersion write :
        Stream.concat(action.rowWrites().stream(), action.winnerWrites().stream()).toList()) {
      VersionLog.Header header = log.cachedHeader(write.site(), write.version());
      if (header == null) {
        return false;
      }
      Timestamp time = CausalContext.lamportTimeOf(header.timestamp(), header.context());
      latest = time.isAfter(latest) ? time : latest;
      if (!mayCauseAction(header.context(), action.conflict().kind())) {
        continue;
      }
      if (write.site() != Sites.OWN) {
        hasMergedWrite |= merged.contains(write);
      } else if (write.version() > restoredHead && write.version() <= localHead) {
        localTimes.add(time);
      }
    }
    return hasMergedWrite && localTimes.contains(latest);
  }

  /// A version without a context may be a copy, reissued after a fork, of one that this node had
  /// applied. A client that turns foreign keys off wants none of their actions.
  private static boolean mayCauseAction(@Nullable CausalContext context, Conflict.Kind kind) {
    return context != null && !(kind == Conflict.Kind.REFERENCE && context.ignoresForeignKeys());
  }
}
