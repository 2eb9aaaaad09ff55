package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.RangeSet;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.position.Handover;
import dev.verdigris.store.Deadline;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Runs the [Handover] of a stopping node, and reports its result.
final class HandoverRunner {
  /// The result for an actor that ends without a handover.
  static final String SKIPPED =
      "it failed or was restarting as a new actor, and has not passed its data to a peer; start"
          + " the node again before you delete its database";

  private static final int LOGGED_ACTORS_MAX = 8;
  private static final System.Logger LOG = System.getLogger(HandoverRunner.class.getName());

  private HandoverRunner() {}

  /// Blocks until the handover has ended, or the deadline has passed. Clients must no longer write.
  ///
  /// @return a message that describes the data that only this node may have, or empty if there is none
  static Optional<String> run(NodeContext node, Deadline deadline) throws InterruptedException {
    try {
      return node.positions().awaitHandover(deadline)
          ? Optional.empty()
          : Optional.of(report(node, node.inspect(machine -> machine.handover().unconfirmed())));
    } catch (NodeStoppingException _) { // the event loop has failed, and the node logs that
      return Optional.of(SKIPPED);
    }
  }

  private static String report(NodeContext node, Map<ActorId, RangeSet> versions) {
    long transactions = versions.values().stream().mapToLong(RangeSet::count).sum();
    LOG.log(
        Level.WARNING,
        "stopping with writes that no peer has confirmed; keep the database until this node has"
            + " rejoined transactions={0} actors={1} versions={2} database={3}",
        Long.toString(transactions),
        Integer.toString(versions.size()),
        versions.entrySet().stream()
            .limit(LOGGED_ACTORS_MAX)
            .map(entry -> entry.getKey() + ":" + entry.getValue())
            .collect(Collectors.joining(",")),
        node.settings().storage().database());
    return "no other node has confirmed "
        + transactions
        + " of its transactions, which may exist only in "
        + node.settings().storage().database().toAbsolutePath()
        + "; only a peer that keeps running can confirm them, so start the node again while one is"
        + " up, before you delete that file";
  }
}
