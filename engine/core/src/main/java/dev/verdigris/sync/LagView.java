package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import java.time.Duration;
import java.util.List;

/// A node's replication lag, per actor and in total. The list is empty if nothing is known to be
/// missing. An isolated node cannot know what it is missing, so interpret this together with the
/// peer count.
///
/// @param actors the actors with missing versions
public record LagView(List<OfActor> actors) {
  public LagView {
    actors = List.copyOf(actors);
  }

  /// @param versions the number of versions that are known to exist but are not complete
  /// @param age how long versions of the actor have been missing continuously or, during a sync,
  ///     the age of the version fetched last if that is greater
  public record OfActor(ActorId actor, long versions, Duration age) {}

  /// Returns the missing versions of all actors. The sum saturates at [Long#MAX_VALUE], because
  /// peers can report arbitrary numbers.
  public long versions() {
    long sum = 0;
    for (OfActor actor : actors) {
      sum += Math.min(actor.versions(), Long.MAX_VALUE - sum);
    }
    return sum;
  }

  /// Returns the greatest age of any actor, or zero if there is none.
  public Duration age() {
    return actors.stream().map(OfActor::age).max(Duration::compareTo).orElse(Duration.ZERO);
  }
}
