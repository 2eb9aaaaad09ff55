package dev.verdigris.discovery.environment;

import dev.verdigris.healthprotocol.HealthLimits;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.swim.MemberView;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One actor of a node, as discovery sees it.
public interface Environment {
  /// Returns a logger under the name by which operators filter the server's log.
  static System.Logger logger(Class<?> owner) {
    return System.getLogger("dev.verdigris.agent." + owner.getSimpleName());
  }

  ActorId actor();

  /// Returns the release of Verdigris that this node publishes, or an empty string for none.
  default String release() {
    return "";
  }

  /// Returns the address at which peers reach this node.
  NodeAddress gossipAddress();

  /// Returns an ID that changes when the host reboots, or an empty string if the platform has none.
  String bootId();

  Moment now();

  /// Returns the time of the host's clock, which may be wrong or jump.
  long unixMillis();

  /// Returns the time of the hybrid logical clock.
  long hybridMillis();

  /// Returns a generator for use by one task queue.
  RandomGenerator newRandom();

  TaskQueue newQueue(String name);

  CatalogStore store();

  Probes probes();

  /// Returns all known members, including those that are down.
  List<MemberView> members();

  /// Returns one member for each other host, without those that were removed or replaced.
  default List<MemberView> hosts() {
    return MemberView.withoutReplaced(members(), gossipAddress());
  }

  /// Adds what the previous run last knew about the members to the stored list, which may be older.
  void restoreMembers(List<MemberUpdate> members);

  /// Returns the local health score of the membership protocol, from 0 (healthy) to 8.
  int localHealthScore();

  /// Passes this node's identity and the members to `initial`, and then each later change of the
  /// membership to `listener`. Neither may block.
  void followMembership(BiConsumer<Identity, List<MemberView>> initial, Consumer<Event> listener);

  /// Returns whether this node has applied everything that its peers had when it met them.
  /// A node that cannot hold one of their rows counts too, so that it answers lookups.
  boolean isCaughtUp();

  /// Like [#isCaughtUp], without that exception.
  default boolean mayActOnAbsentRows() {
    return isCaughtUp();
  }

  /// Returns whether the database has caught up with its cluster, in this run or an earlier one. A run
  /// without any peer does not count once the node is given peers.
  default boolean hasEverCaughtUp() {
    return true;
  }

  /// Returns whether the changes of peers fail, or have waited for the database for seconds. Does not block.
  default boolean isUnableToApply() {
    return false;
  }

  /// Returns the time since this node began to catch up. On a busy host, that is long before
  /// discovery starts.
  Duration sinceCatchUpBegan();

  /// Returns whether this node is caught up, or has stopped waiting for peers.
  boolean isReady();

  /// Runs `listener` when [#isReady] is true, and again when [#isCaughtUp] is.
  void followCatchUp(Runnable listener);

  /// Sends a datagram, best effort.
  void sendHealth(NodeAddress to, HealthPacket packet);

  /// Sets the receiver of datagrams, which must not block.
  void setHealthReceiver(Consumer<HealthPacket> receiver);

  /// Raises the problem that another node has this node's name, or clears it if `message` is null.
  void reportNameConflict(@Nullable String message);

  /// Returns the size thresholds of the health protocol, which the simulator shrinks.
  default HealthLimits healthLimits() {
    return HealthLimits.DEFAULT;
  }

  /// Returns whether to check the expensive invariants too, as the simulator does.
  default boolean checksAllInvariants() {
    return false;
  }

  /// Reports an unexpected exception. It makes the node unhealthy, or stops it.
  void reportBug(Throwable failure);
}
