package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Effect;
import java.util.List;
import java.util.SortedMap;

/// Bugs put in on purpose between a node and what it works on, so that tests can show which check
/// finds them. The default is none.
interface BugInjection {
  BugInjection NONE = new BugInjection() {};

  /// What is done of what node `host` wants done: none of it, other things, or more.
  default List<Effect> done(int host, Effect effect) {
    return List.of(effect);
  }

  /// What reaches the database of a batch.
  default List<Changeset> applied(int host, List<Changeset> batch) {
    return batch;
  }

  /// What the database of `host` gets to run of a client's transaction.
  default List<Workload.Sql> sent(int host, List<Workload.Sql> statements) {
    return statements;
  }

  /// What the node is told about what the database holds.
  default SortedMap<ActorId, ActorVersions> published(
      int host, SortedMap<ActorId, ActorVersions> books) {
    return books;
  }
}
