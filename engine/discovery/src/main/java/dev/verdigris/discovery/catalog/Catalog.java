package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.memory.MemoryPlan;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The nodes, service instances and checks of the cluster, as this node knows them.
///
/// All methods are thread-safe, take no lock and do no I/O. Names of services and nodes match in
/// any case. Results cover all datacenters.
///
/// An *index* orders the changes on this node, for blocking queries. It is positive, below 2^53,
/// and starts from the clock, so that it does not decrease across a restart. Read the index of a
/// topic before its data: the data is then at least as new as the index. A [ServiceView] carries its
/// own index.
public interface Catalog {
  /// The round-trip time to a node that has not been measured.
  long UNKNOWN_ROUND_TRIP = Long.MAX_VALUE;

  /// The error for a topic that is not [complete][#isComplete] because of the memory limit.
  String INCOMPLETE = "this node's catalog does not fit in memory; raise " + MemoryPlan.SETTING;

  /// The error for a topic that is not complete because of a query.
  String NO_RESULT = "a query of discovery.sql_services has no result; see `verdigris doctor`";

  /// A registered listener.
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }

  /// Returns this node as it is configured, even before it appears in the catalog.
  Node localNode();

  /// Returns whether the catalog is loaded and this node has caught up with the cluster. Until
  /// then, a front end must return an error instead of a result. Becoming ready changes the index
  /// of every topic and notifies every watcher.
  boolean isReady();

  /// Returns false if a topic may lack instances, because the catalog has reached its memory limit
  /// or a query has no result. A front end must then return an error. Test this both before and after
  /// reading the data.
  boolean isComplete(Topic topic);

  /// Returns the error for a topic that is not complete.
  String incompleteReason();

  /// Returns a service, which has no instances if it is unknown.
  ServiceView service(String name);

  /// Returns the services that have instances, ordered by lowercase name. The collection is a live
  /// view.
  Collection<ServiceView> services();

  @Nullable NodeView node(String name);

  /// Returns all nodes, ordered by name.
  List<NodeView> nodes();

  /// Returns the instances on a node, ordered by ID. The collection is a live view, and its `size`
  /// is not a constant-time operation.
  Collection<Instance> instancesOn(String node);

  @Nullable Instance instance(String node, String serviceId);

  /// Returns the nodes that have this address, ordered by name.
  List<NodeView> nodesAt(InetAddress address);

  /// Returns the sorted names of the services that have an instance with this address of its own.
  List<String> serviceNamesAt(InetAddress address);

  /// Returns the datacenters that have nodes: the local one first, and then the others by name.
  List<String> datacenters();

  /// Returns a catalog of the exported instances of each other region: the nearest first, and the
  /// silent ones last. Its name is the datacenter of its [#localNode], and it has its own indexes.
  List<Catalog> regions();

  Coverage coverage();

  /// Replaces the other regions, after their order or their contents have changed.
  ///
  /// @param failingOver the services whose result may differ now; they get a new index
  void setRegions(List<Catalog> nearestFirst, Collection<String> failingOver);

  /// Returns the region with this name, or null. A datacenter of this cluster hides such a region,
  /// unless all its nodes have failed or left.
  @Nullable Catalog region(String name);

  /// Returns the measured round-trip time to a node: 0 for this node, and [#UNKNOWN_ROUND_TRIP] if
  /// there is no measurement. Changes notify no watcher. `node` must be spelled as in the catalog.
  long roundTripNanos(String node);

  /// Returns the index of the last change to a topic. It may also grow without a change.
  long index(Topic topic);

  /// Returns the highest index that this node has issued.
  long lastIndex();

  /// Issues a new index, for data that a front end keeps itself.
  long nextIndex();

  /// Calls `listener` after each change to a topic, until the watch is closed. To miss no change,
  /// read the index after this call. The caller limits the number of its watches.
  ///
  /// @param listener runs on the thread that changed the catalog, and must not block
  Watch watch(Topic topic, Runnable listener);
}
