package dev.verdigris.discovery.admin;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.registry.Registry;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.NodeRow;
import dev.verdigris.model.ActorId;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.QueryExecutor;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Provides the catalog's node names to the server's commands, and removes retired nodes.
/// Thread-safe.
public record NodeDirectory(QueryExecutor store, Catalog catalog, Registry registry) {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

  public Map<ActorId, String> names() {
    return read(row -> row.node().name());
  }

  public Map<ActorId, String> releases() {
    Map<ActorId, String> releases = read(NodeRow::release);
    releases.values().removeIf(each -> !each.matches("[ -~]{1,64}")); // SQL can write any text
    return releases;
  }

  /// Reads the table, because a node that is not ready has no catalog yet.
  private Map<ActorId, String> read(Function<NodeRow, String> field) {
    return store.query(
        Deadline.after(READ_TIMEOUT),
        session -> {
          var values = new HashMap<ActorId, String>();
          for (NodeRow row : new CatalogRows(session::prepare).nodes()) {
            if (row.owner() != null && Names.isNodeName(row.node().name())) {
              values.put(row.owner(), field.apply(row));
            }
          }
          return values;
        });
  }

  /// Deletes a node's rows, and returns a line for the operator unless it has none.
  public Optional<String> remove(String name) throws IOException {
    NodeView node = catalog.node(name);
    if (node == null && catalog.isReady()) {
      return Optional.empty();
    }
    try {
      registry.deregisterNode(node == null ? name : node.name());
    } catch (RegistryException rejection) {
      throw new IOException(rejection.getMessage(), rejection);
    }
    return Optional.of("removed " + name + " and its services from the catalog");
  }
}
