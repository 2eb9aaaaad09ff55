package dev.verdigris.fork;

import dev.verdigris.model.ActorId;
import java.util.List;

/// The forks that a node knows.
///
/// @param known the number of actors with contested versions, including those already recovered
/// @param unresolved the actors whose contested versions this node has yet to reissue, and its own
///     actor if that must end
public record ForkStats(int known, List<ActorId> unresolved) {
  public ForkStats {
    unresolved = List.copyOf(unresolved);
  }
}
