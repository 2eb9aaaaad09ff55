package dev.verdigris.migration;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps a node's registrations equal to those of the Consul agent, while clients still report to that.
/// Not thread-safe.
final class Follower {
  /// The interval at which the node's TTL checks are renewed. Their expiry in Consul is copied.
  private static final long RENEWAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ConsulAgent agent;
  private final HostMove move;
  private final List<String> acceptedLosses;

  /// The IDs of the services and checks that the agent has had.
  private final Set<String> seen = new HashSet<>();

  private @Nullable AgentState copied;
  private long renewedNanos;

  Follower(ConsulAgent agent, HostMove move, List<String> acceptedLosses) {
    this.agent = agent;
    this.move = move;
    this.acceptedLosses = acceptedLosses;
  }

  /// Copies the agent's present state.
  ///
  /// @return that state, or null if it has a check whose definition is not on the disk yet
  @Nullable AgentState follow() throws IOException {
    AgentState theirs = AgentState.ofConsul(agent, move.files());
    if (!acceptedLosses.containsAll(theirs.losses())) {
      return null;
    }
    seen.addAll(theirs.instances());
    seen.addAll(theirs.states().keySet());
    boolean isRenewalDue = copied == null || System.nanoTime() - renewedNanos > RENEWAL_NANOS;
    if (isRenewalDue || !theirs.equals(copied)) {
      var copy = new AgentCopy(theirs, AgentState.ofNode(move.node()), move.node().api());
      copy.write(isRenewalDue);
      copy.removeUnwanted(seen::contains);
      copied = theirs;
      renewedNanos = isRenewalDue ? System.nanoTime() : renewedNanos;
    }
    return theirs;
  }

  boolean hasSeen(String id) {
    return seen.contains(id);
  }
}
