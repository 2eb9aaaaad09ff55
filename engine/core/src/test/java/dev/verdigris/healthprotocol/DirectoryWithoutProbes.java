package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import java.util.List;
import java.util.Set;

/// A directory for tests in which peers probe no instance.
interface DirectoryWithoutProbes extends InstanceDirectory {
  @Override
  default Set<String> remotelyProbed(ActorId owner) {
    return Set.of();
  }

  @Override
  default boolean isPassing(ActorId owner, String instance) {
    return false;
  }

  @Override
  default boolean isProbeable(ActorId owner, String instance, boolean isOwnerOnLoopback) {
    return false;
  }

  @Override
  default boolean mayOutliveOwner(ActorId owner, String instance) {
    return true;
  }

  @Override
  default ProbePlan planOf(ActorId owner, String instance) {
    return new ProbePlan(1, List.of(), true);
  }
}
