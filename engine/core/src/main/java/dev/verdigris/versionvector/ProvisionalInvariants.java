package dev.verdigris.versionvector;

import static dev.verdigris.model.InvariantViolationError.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;

/// Checks that no version stops being provisional too early. Only a bug can violate these invariants; a
/// peer's message, a stored state or a wrong clock cannot.
final class ProvisionalInvariants {
  private ProvisionalInvariants() {}

  /// Checks the awaited set when it is about to be emptied.
  ///
  /// @param missing its versions that are not stored
  /// @param awaitsHolder whether a holder has yet to send its state
  static void checkRelease(Dependencies missing, boolean awaitsHolder, Dependencies stranded) {
    check(
        !stranded.holders().isEmpty()
            || !awaitsHolder && missing.minus(stranded).versions().isEmpty(),
        "a missing dependency must stay awaited or become stranded");
  }

  /// Checks provisional versions that a batch is about to merge.
  ///
  /// @param saved what the database has once the batch has committed
  static void checkCommit(ActorId actor, RangeSet provisional, ProvisionalState saved) {
    check(
        saved.settledAmong(actor, provisional).isEmpty(),
        "a provisional version must be recorded as such in the transaction that stores it");
  }

  /// @param partial the partial versions that depend on `awaited`
  static void checkPartial(Dependencies partial, Dependencies awaited) {
    check(
        partial.isEmpty() || !awaited.isEmpty(),
        "a partial version must not stay provisional without a dependency");
  }
}
