package dev.verdigris.sync;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.SyncId;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The clients that wait for a round of sync. The driver limits their number.
///
/// A round skips the peers that already have a session, and such a session may predate what the client
/// waits for. A wait that finds one therefore gets a second round after the first.
final class SyncWaits {
  /// @param end the first session that it does not wait for
  private record Wait(SyncId end, boolean needsAnotherRound) {}

  private final TreeMap<Long, Wait> waits = new TreeMap<>();

  void begin(long id, SyncId end, boolean hasOlderSessions) {
    waits.put(id, new Wait(end, hasOlderSessions));
  }

  /// Call this when a session has left a version to a later round.
  void requireAnotherRound() {
    waits.replaceAll((_, wait) -> new Wait(wait.end(), true));
  }

  boolean isEmpty() {
    return waits.isEmpty();
  }

  void cancel(long id, Consumer<? super Effect> out) {
    if (waits.remove(id) != null) {
      out.accept(new Effect.WaitEnded(id, false, 0));
    }
  }

  /// Continues or ends the waits whose sessions have finished.
  ///
  /// @param round starts a round, and returns the first session after it
  void advance(
      Predicate<SyncId> haveFinishedBefore, Supplier<SyncId> round, Consumer<? super Effect> out) {
    if (waits.isEmpty()) {
      return;
    }
    if (waits.values().stream()
        .anyMatch(wait -> wait.needsAnotherRound() && haveFinishedBefore.test(wait.end()))) {
      var renewed = new Wait(round.get(), false);
      waits.replaceAll((_, wait) ->
          wait.needsAnotherRound() && haveFinishedBefore.test(wait.end()) ? renewed : wait);
    }
    for (var iterator = waits.entrySet().iterator(); iterator.hasNext(); ) {
      var entry = iterator.next();
      if (haveFinishedBefore.test(entry.getValue().end())) {
        out.accept(new Effect.WaitEnded(entry.getKey(), true, 0));
        iterator.remove();
      }
    }
  }
}
