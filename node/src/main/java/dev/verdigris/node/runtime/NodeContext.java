package dev.verdigris.node.runtime;

import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.net.TcpPort;
import dev.verdigris.net.TransportStats;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.peers.RecordRelay;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.ReloadableSettings;
import dev.verdigris.node.status.CatchUpStatus;
import dev.verdigris.node.status.LocalView;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.node.transport.CertificateExpiryMonitor;
import dev.verdigris.node.verify.ReplicaVerifier;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.statemachine.UnreachableTarget;
import dev.verdigris.store.database.Store;
import dev.verdigris.swim.MemberView;
import dev.verdigris.sync.LagView;
import java.net.InetSocketAddress;
import java.security.cert.X509CRL;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One actor of a running node. This is all that a server component may use.
///
/// A context is valid until its actor ends. After a restart as a new actor, [NodeHooks] receive a
/// new one. All methods are thread-safe. Those that declare [InterruptedException] wait for the
/// event loop; queries throw [dev.verdigris.node.lifecycle.NodeStoppingException] once it has
/// stopped.
public interface NodeContext {
  ActorId actor();

  /// Returns the settings that this actor was started with.
  NodeSettings settings();

  /// Returns the address at which peers reach this node.
  InetSocketAddress gossipAddress();

  Store store();

  LiveQueries liveQueries();

  /// Returns the comparison of this node's rows with those of its peers.
  ReplicaVerifier verifier();

  /// Returns the object that applies the schema files and remembers the result.
  SchemaReconciler schema();

  /// Returns the positions of writes, for which clients can wait.
  Positions positions();

  /// Returns the scheduler for periodic tasks.
  Scheduler scheduler();

  /// Returns the problems of this actor.
  ProblemRegistry problems();

  /// Returns the monitor to which each listener reports the certificates that it uses.
  CertificateExpiryMonitor certificateExpiry();

  /// Returns whether this actor has caught up with its peers.
  CatchUpStatus catchUp();

  /// Returns whether this actor may act on the data that it has.
  default LocalView view() {
    return new LocalView(catchUp(), problems(), this::isUnableToApply);
  }

  /// Runs a query against the protocol state machine on the event loop.
  ///
  /// @param query must be fast, must not change the state machine, and must not return null or any
  ///     of its mutable state
  <T> T inspect(Function<NodeStateMachine, T> query) throws InterruptedException;

  /// Returns all known members, including those that are down.
  List<MemberView> members() throws InterruptedException;

  /// Returns one member for each other host: the [#members] that have been neither removed nor
  /// replaced by another actor at the same address.
  default List<MemberView> hosts() throws InterruptedException {
    return inspect(machine ->
        MemberView.withoutReplaced(machine.membersExceptRemoved(), machine.self().address()));
  }

  /// Adds what a component has stored about the members in the previous run. A later generation wins.
  void restoreMembers(List<MemberUpdate> members) throws InterruptedException;

  /// Returns the members that have repeatedly failed and returned in the last minutes.
  List<ActorId> flappingMembers() throws InterruptedException;

  /// Returns the peers that this node is trying to reach without success.
  List<UnreachableTarget> unreachablePeers() throws InterruptedException;

  /// Returns how far this node is behind its peers.
  LagView lag() throws InterruptedException;

  /// Returns how far each active member was behind this node when it last reported its versions.
  List<PeerBehind> peersBehind() throws InterruptedException;

  /// Returns the 99th percentile of the time between a commit on another node and its merge here,
  /// over the last two minutes, or null if nothing was merged.
  @Nullable Duration replicationDelayP99();

  ProtocolStats protocolStats() throws InterruptedException;

  /// Returns the current state of replication or, if the event loop does not respond within a
  /// second, the last state that it reported. Use this where a stall must not prevent a response.
  ProtocolSample protocolSample() throws InterruptedException;

  TransportStats transportStats();

  /// Returns the TCP listener at the gossip address, for a service that is configured to use the
  /// same port.
  TcpPort gossipTcpPort();

  /// Returns how many messages from peers were dropped because the event loop's queue was full.
  long droppedMessages();

  /// Returns how many local commits were left to sync instead of being broadcast.
  long skippedBroadcasts();

  /// Rejoins the cluster with a new identity. The actor ID does not change.
  void rejoin() throws InterruptedException;

  /// Declares that a member is permanently gone, so that no node expects it any more. The
  /// removal is durable when this method returns, and spreads through sync.
  ///
  /// @throws IllegalArgumentException if the actor is this node, is not down, or is unknown
  void removeMember(ActorId member) throws InterruptedException;

  /// Stops using the configured bootstrap peers that are in `retired`. Replaces an earlier call.
  ///
  /// @param substitutes the bootstrap peers to use if all configured ones are retired
  void retireBootstrapPeers(Set<String> retired, List<String> substitutes);

  /// Stores a new cluster ID and moves this node to that cluster.
  void moveToCluster(int clusterId) throws InterruptedException;

  /// Replaces the version vectors in memory with those in the database, for all other actors.
  void reloadVersionVectors();

  /// Applies one group of settings from `next` to this actor.
  ///
  /// @throws ReloadFailedException if the previous values remain in effect
  void reconfigure(ReloadableSettings group, NodeSettings next) throws ReloadFailedException;

  /// Reads the gossip certificate files now, and disconnects the peers that they no longer admit.
  void reloadCertificates() throws ReloadFailedException;

  /// Sets the authentic revocations that could not be written to the files. They apply from the next
  /// [#reloadCertificates].
  void setUnsavedRevocations(List<X509CRL> lists);

  /// Returns the path that revocations take while a database cannot be written.
  RecordRelay recordRelay();

  /// Adds a listener for the rest of this actor's lifetime.
  void addMergeListener(MergeListener listener);

  /// Adds a listener for [Event.MemberUp], [Event.MemberSuspected], [Event.MemberCleared],
  /// [Event.PingUnanswered], [Event.MemberDown] and [Event.Rejoined], for the rest of this
  /// actor's lifetime. It runs on the event loop and must not block.
  void addMembershipListener(Consumer<Event> listener);

  /// Sets the names by which the log refers to members.
  ///
  /// @param names a live view that the event loop reads, so it must be thread-safe and never block
  void setMemberNames(Map<ActorId, String> names);

  /// Returns the time of the hybrid logical clock.
  Timestamp hybridTime();

  /// Returns whether the changes of peers fail, or have waited for the database for seconds. Does not block.
  boolean isUnableToApply();

  /// Sends a datagram of the health protocol, best effort. It waits behind no replicated data.
  void sendHealth(NodeAddress to, HealthPacket packet);

  /// Sets the receiver of the health protocol's datagrams. It runs on a thread of the transport and
  /// must not block.
  void setHealthReceiver(Consumer<HealthPacket> receiver);
}
