package dev.verdigris.node.status;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Decides whether this node may act on the rows that it has, and on the absence of others. Thread-safe;
/// no method blocks. See `docs/design/automatic-changes.md#states-of-a-node`.
public final class LocalView {
  /// What an action needs, from the least to the most.
  public enum Requirement {
    /// The data was complete at some time, and the node has stopped waiting for newer data.
    ONCE_COMPLETE,
    /// The data was complete at some time since the node started.
    CAUGHT_UP,
    /// Also, the changes of other nodes still arrive and are stored.
    CURRENT,
    /// Also, every table shows what is stored, and the node is healthy.
    EXACT
  }

  /// The problems with which the changes of other nodes do not reach the database.
  private static final Set<ProblemCode> STOPS_REPLICATION =
      EnumSet.of(
          ProblemCode.CORRUPT_DATABASE,
          ProblemCode.DISK_FAILING,
          ProblemCode.WRITER_STALLED,
          ProblemCode.EVENT_LOOP_STALLED,
          ProblemCode.CERTIFICATE_INVALID,
          ProblemCode.ROW_TOO_LARGE,
          ProblemCode.CHANGES_REJECTED,
          ProblemCode.STALE,
          ProblemCode.ISOLATED);

  /// The problems with which some tables lack stored writes. All nodes often have them together.
  private static final Set<ProblemCode> HIDES_WRITES =
      EnumSet.of(ProblemCode.PARKED_VERSIONS, ProblemCode.SCHEMA_MISMATCH);

  private final CatchUpStatus catchUp;
  private final ProblemRegistry problems;
  private final BooleanSupplier isUnableToApply;

  /// @param isUnableToApply whether the changes of peers fail, or wait for the disk
  public LocalView(
      CatchUpStatus catchUp, ProblemRegistry problems, BooleanSupplier isUnableToApply) {
    this.catchUp = catchUp;
    this.problems = problems;
    this.isUnableToApply = isUnableToApply;
  }

  public boolean meets(Requirement requirement) {
    return objectionTo(requirement) == null;
  }

  /// Returns why the view does not meet a requirement, as a clause about the node, or null if it does.
  public @Nullable String objectionTo(Requirement requirement) {
    boolean wasComplete =
        requirement == Requirement.ONCE_COMPLETE && catchUp.isReady() && catchUp.hasEverCaughtUp();
    if (!catchUp.isCaughtUp() && !wasComplete) {
      return "it has not caught up with its peers";
    }
    return switch (requirement) {
      case ONCE_COMPLETE, CAUGHT_UP -> null;
      case CURRENT -> currentObjection(false);
      case EXACT -> currentObjection(true);
    };
  }

  private @Nullable String currentObjection(boolean needsExactTables) {
    for (NodeProblem problem : problems.list()) {
      ProblemCode code = problem.code();
      if (STOPS_REPLICATION.contains(code)
          || (needsExactTables && (code.isCritical() || HIDES_WRITES.contains(code)))) {
        return "it has the problem " + code.code();
      }
    }
    return isUnableToApply.getAsBoolean() ? "it cannot store the changes of other nodes" : null;
  }
}
