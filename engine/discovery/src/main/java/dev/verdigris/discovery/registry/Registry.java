package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Changes the catalog. The caller must have verified that the client may register.
///
/// The methods are thread-safe and block, so an event loop must not call them. When one returns,
/// the change survives a crash and the local catalog shows it, provided that the catalog is ready.
public interface Registry {
  /// Registers an instance on this node, or replaces the one with the same ID. Checks that it
  /// already has keep their status.
  ///
  /// @param replaceChecks whether to remove the checks that `definition` no longer lists
  void register(ServiceDefinition definition, boolean replaceChecks) throws RegistryException;

  /// Removes an instance and its checks.
  ///
  /// @param node the node that has the instance. If it is another node, that node removes the
  ///     instance as soon as it receives the request, and every node hides it until then
  void deregister(String node, String serviceId) throws RegistryException;

  /// Registers a check on this node, or replaces the one with the same ID.
  void registerCheck(CheckDefinition definition) throws RegistryException;

  void deregisterCheck(String checkId) throws RegistryException;

  /// Reports the status of a TTL check on this node, and restarts its timer.
  default void updateTtl(String checkId, Status status, String output) throws RegistryException {
    try {
      updateTtlAsync(checkId, status, output).join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RegistryException rejection) {
        throw rejection;
      }
      throw failed;
    }
  }

  /// Like [#updateTtl], but never blocks. The result may fail with a [RegistryException].
  CompletableFuture<Void> updateTtlAsync(String checkId, Status status, String output);

  /// Returns the output of the last result of a check on this node, or null if it has none. The
  /// catalog gets new output less often. Does not block.
  @Nullable String latestOutput(String checkId);

  /// Returns the service name of an instance that is registered on this node, even if it has no row
  /// yet, or null. Does not block.
  @Nullable String serviceOfInstance(String serviceId);

  /// Returns the instance ID of a check that is registered on this node: empty for a check of the
  /// node, and null if there is no such check. Does not block.
  @Nullable String instanceOfCheck(String checkId);

  /// Adds or removes the critical check that marks an instance on this node as in maintenance.
  ///
  /// @param reason empty for a default text
  void setServiceMaintenance(String serviceId, boolean enable, String reason)
      throws RegistryException;

  /// Does the same as [#setServiceMaintenance] for this whole node.
  void setNodeMaintenance(boolean enable, String reason) throws RegistryException;

  /// Writes the rows of a host that does not run Verdigris. Rejected for
  /// a node that owns its rows.
  ///
  /// @param keepNode whether to leave the node's own row unchanged if it exists
  void registerExternal(Node node, boolean keepNode, @Nullable Service service, List<Check> checks)
      throws RegistryException;

  /// Removes a check of an external node.
  void deregisterExternalCheck(String node, String checkId) throws RegistryException;

  /// Removes an external or failed node with its instances and checks. Rejected for a live node.
  void deregisterNode(String node) throws RegistryException;

  /// Syncs with a few peers, and returns when the catalog shows their rows. Each of the two steps
  /// ends silently after `timeout`.
  void catchUp(Duration timeout);

  /// Returns the names of the nodes that have announced that they leave, and have not returned.
  Set<String> leftNodes();

  /// Takes all instances of this node out of every node's answers, and shuts the node down. They
  /// return when it starts again.
  void leave() throws RegistryException;
}
