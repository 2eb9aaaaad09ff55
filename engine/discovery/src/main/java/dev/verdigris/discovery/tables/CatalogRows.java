package dev.verdigris.discovery.tables;

import dev.verdigris.discovery.definition.DefinitionWriter;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.hash.SeaHash;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.SqlNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and writes the rows of the catalog through one connection or session. Not thread-safe.
public final class CatalogRows {
  private static final String SELECT_NODES =
      "SELECT name, id, address, datacenter, tagged_addresses, meta, actor FROM discovery_nodes";
  private static final String SERVICE_COLUMNS =
      "name, tags, address, port, meta, weight_passing, weight_warning, extras, origin";
  private static final String CHECK_COLUMNS =
      "name, service_id, type, status, output, notes, changed_at, origin, definition";
  private static final String SELECT_SERVICES =
      "SELECT id, " + SERVICE_COLUMNS + " FROM discovery_services WHERE node = ?";
  private static final String SELECT_CHECKS =
      "SELECT id, " + CHECK_COLUMNS + " FROM discovery_checks";
  private static final String SELECT_IMPORTED_SERVICES =
      "SELECT id, name, tags, address, port, meta, 1, 1, '{}' FROM consul_services WHERE node = ?";
  private static final String SELECT_IMPORTED_CHECKS =
      "SELECT id, name, service_id, '"
          + Check.MIRRORED_TYPE
          + "', status, output, '', updated_at, '', ''"
          + " FROM consul_checks WHERE node = ?";
  private static final String UPSERT_NODE =
      upsert(CatalogTables.NODES, "name", "id, address, datacenter, tagged_addresses, meta, actor");
  private static final String UPSERT_SERVICE =
      upsert(CatalogTables.SERVICES, "node, id", SERVICE_COLUMNS);
  private static final String UPSERT_CHECK =
      upsert(CatalogTables.CHECKS, "node, id", CHECK_COLUMNS);
  private static final String UPSERT_DEREGISTRATION =
      upsert(CatalogTables.DEREGISTRATIONS, "node, id", "requested_at");

  /// A deregistration request has a second row, whose ID has this suffix and whose value is a hash of
  /// the instance that it saw. A new column would keep release 0.2.0 from opening the database.
  private static final String SEEN_SUFFIX = "\nseen";

  /// The ID of the deregistration request that records since when a node has been down. No instance has
  /// it, so a node of any release that returns deletes the row.
  private static final String DOWN_ID = "\ndown";

  private final Function<String, Statement> prepare;
  private final RowDecoder decoder = new RowDecoder();

  /// @param prepare compiles a statement, and should cache it
  public CatalogRows(Function<String, Statement> prepare) {
    this.prepare = prepare;
  }

  private static String upsert(String table, String key, String columns) {
    return "INSERT INTO %s (%s, %s) VALUES (?%s) ON CONFLICT (%s) DO UPDATE SET (%s) = (excluded.%s)"
        .formatted(
            table,
            key,
            columns,
            ", ?".repeat((key + ", " + columns).split(",", -1).length - 1),
            key,
            columns,
            columns.replace(", ", ", excluded."));
  }

  public @Nullable NodeRow node(String name) {
    return first(query(SELECT_NODES + " WHERE name = ?", decoder::node, name));
  }

  public List<NodeRow> nodes() {
    return query(SELECT_NODES, decoder::node);
  }

  public boolean hasNodeOf(ActorId owner) {
    return !names("SELECT name FROM discovery_nodes WHERE actor = ? LIMIT 1", owner.toString())
        .isEmpty();
  }

  /// Returns the hybrid time, in Unix milliseconds, of an actor's latest stored transaction, or 0.
  public long lastCommitMillis(ActorId actor) {
    String sql =
        """
        SELECT ts FROM __vg_log WHERE site = (SELECT ordinal FROM __vg_site WHERE site_id = unhex(?))
        ORDER BY version DESC LIMIT 1\
        """;
    Timestamp last = first(query(sql, row -> new Timestamp(row.columnLong(0)), actor.toString()));
    return last == null ? 0 : last.unixMillis();
  }

  public @Nullable ServiceRow service(String node, String id) {
    return first(
        query(SELECT_SERVICES + " AND id = ?", row -> decoder.service(row, false), node, id));
  }

  public List<ServiceRow> services(String node) {
    return query(SELECT_SERVICES, row -> decoder.service(row, false), node);
  }

  public List<String> serviceIds(String node) {
    return names("SELECT id FROM discovery_services WHERE node = ?", node);
  }

  /// Returns the size of the columns of a node's instances and checks that can be long.
  public long textBytes(String node) {
    String sql =
        """
        SELECT (SELECT total(octet_length(tags) + octet_length(meta) + octet_length(extras))
            FROM discovery_services WHERE node = ?1)
          + (SELECT total(octet_length(output) + octet_length(notes) + octet_length(definition))
            FROM discovery_checks WHERE node = ?1)\
        """;
    return query(sql, row -> row.columnLong(0), node).getFirst();
  }

  public @Nullable CheckRow check(String node, String id) {
    return first(query(SELECT_CHECKS + " WHERE node = ? AND id = ?", this::check, node, id));
  }

  public List<CheckRow> checks(String node) {
    return query(SELECT_CHECKS + " WHERE node = ?", this::check, node);
  }

  /// @param serviceId empty for the checks of the node itself
  public List<CheckRow> checksOf(String node, String serviceId) {
    return query(
        SELECT_CHECKS + " INDEXED BY discovery_checks_by_service WHERE node = ? AND service_id = ?",
        this::check,
        node,
        serviceId);
  }

  private CheckRow check(Statement row) {
    return decoder.check(row, false);
  }

  /// Returns the Unix time in milliseconds of a pending deregistration, or null if there is none.
  public @Nullable Long deregistration(String node, String id) {
    return first(
        query(
            "SELECT requested_at FROM discovery_deregistrations WHERE node = ? AND id = ?",
            row -> row.columnLong(0),
            node,
            id));
  }

  /// Returns whether a pending deregistration was made for this form of an instance. A request of
  /// release 0.2.0 does not say what it saw, and matches any.
  public boolean isDeregistrationOf(String node, Service service) {
    if (deregistration(node, service.id()) == null) {
      return false;
    }
    Long seen = deregistration(node, service.id() + SEEN_SUFFIX);
    return seen == null || seen == fingerprint(service);
  }

  /// Returns the hash by which a deregistration request names the form of an instance that it saw.
  public static long fingerprint(Service service) {
    return SeaHash.of(
        Json.write(DefinitionWriter.service(service)).getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the ID of the instance that a row of `discovery_deregistrations` concerns.
  public static String deregisteredInstance(String rowId) {
    return rowId.endsWith(SEEN_SUFFIX)
        ? rowId.substring(0, rowId.length() - SEEN_SUFFIX.length())
        : rowId;
  }

  /// Returns the IDs of a node's instances with a pending deregistration.
  public List<String> deregistrations(String node) {
    return names("SELECT id FROM discovery_deregistrations WHERE node = ?", node).stream()
        .map(CatalogRows::deregisteredInstance)
        .distinct()
        .toList();
  }

  /// Returns the nodes that the local table lists as down, with the Unix time in milliseconds.
  public Map<String, Long> downNodes() {
    var since = new HashMap<String, Long>();
    query(
            "SELECT name, since FROM " + SqlNames.DOWN_NODES,
            row -> Map.entry(RowDecoder.text(row, 0), row.columnLong(1)))
        .forEach(each -> since.put(each.getKey(), each.getValue()));
    return since;
  }

  public boolean hasOwnTables() {
    return !names("SELECT 1 FROM __vg_table WHERE present AND name = ?", CatalogTables.NODES)
        .isEmpty();
  }

  /// Returns whether both tables of Consul sync are replicated, and have the columns read here.
  public boolean hasImportedTables() {
    String sql = "SELECT name FROM __vg_table WHERE present AND name IN (?, ?)";
    if (names(sql, CatalogTables.IMPORTED_SERVICES, CatalogTables.IMPORTED_CHECKS).size() < 2) {
      return false;
    }
    try {
      importedServices("");
      importedChecks("");
      return true;
    } catch (SqliteException _) {
      return false;
    }
  }

  public List<String> importedNodes() {
    return names("SELECT node FROM consul_services UNION SELECT node FROM consul_checks");
  }

  public boolean isImportedNode(String node) {
    return !names(
            "SELECT 1 FROM consul_services WHERE node = ?1"
                + " UNION ALL SELECT 1 FROM consul_checks WHERE node = ?1 LIMIT 1",
            node)
        .isEmpty();
  }

  public List<ServiceRow> importedServices(String node) {
    return query(SELECT_IMPORTED_SERVICES, row -> decoder.service(row, true), node);
  }

  public @Nullable ServiceRow importedService(String node, String id) {
    return first(
        query(
            SELECT_IMPORTED_SERVICES + " AND id = ?", row -> decoder.service(row, true), node, id));
  }

  public List<CheckRow> importedChecks(String node) {
    return query(SELECT_IMPORTED_CHECKS, row -> decoder.check(row, true), node);
  }

  public void put(NodeRow row) {
    Node node = row.node();
    var meta = new TreeMap<>(node.meta());
    if (!row.release().isEmpty()) {
      meta.put(NodeRow.RELEASE_KEY, row.release());
    }
    execute(
        UPSERT_NODE,
        node.name(),
        node.id(),
        node.address(),
        node.datacenter(),
        Json.write(node.taggedAddresses()),
        Json.write(meta),
        Objects.toString(row.owner(), ""));
  }

  public void put(String node, ServiceRow row) {
    Service service = row.service();
    execute(
        UPSERT_SERVICE,
        node,
        service.id(),
        service.name(),
        Json.write(service.tags()),
        service.address(),
        service.port(),
        Json.write(service.meta()),
        service.weights().passing(),
        service.weights().warning(),
        DefinitionWriter.extras(service.extras()),
        row.origin().label());
  }

  public void put(String node, CheckRow row) {
    Check check = row.check();
    execute(
        UPSERT_CHECK,
        node,
        check.id(),
        check.name(),
        check.serviceId(),
        check.type(),
        check.status().label(),
        check.output(),
        check.notes(),
        check.changedAtMillis(),
        row.origin().label(),
        row.definition());
  }

  /// Requests that a node remove an instance, if that is still as `seen`.
  public void putDeregistration(String node, Service seen, long requestedAtMillis) {
    execute(UPSERT_DEREGISTRATION, node, seen.id(), requestedAtMillis);
    execute(UPSERT_DEREGISTRATION, node, seen.id() + SEEN_SUFFIX, fingerprint(seen));
  }

  /// Records that a node is down, unless that is recorded, and returns the earlier of the two times.
  public long recordFailure(String node, long sinceMillis) {
    Long recorded = deregistration(node, DOWN_ID);
    if (recorded == null && node(node) != null) {
      execute(UPSERT_DEREGISTRATION, node, DOWN_ID, sinceMillis);
    }
    return recorded == null ? sinceMillis : Math.min(recorded, sinceMillis);
  }

  public void deleteService(String node, String id) {
    execute("DELETE FROM discovery_services WHERE node = ? AND id = ?", node, id);
  }

  public void deleteCheck(String node, String id) {
    execute("DELETE FROM discovery_checks WHERE node = ? AND id = ?", node, id);
  }

  public void deleteDeregistration(String node, String id) {
    execute(
        "DELETE FROM discovery_deregistrations WHERE node = ? AND id IN (?, ?)",
        node,
        id,
        id + SEEN_SUFFIX);
  }

  /// Deletes a node with its instances, checks and deregistration requests.
  public void deleteNode(String node) {
    execute("DELETE FROM discovery_nodes WHERE name = ?", node);
    execute("DELETE FROM discovery_services WHERE node = ?", node);
    execute("DELETE FROM discovery_checks WHERE node = ?", node);
    execute("DELETE FROM discovery_deregistrations WHERE node = ?", node);
  }

  /// Returns the first column of a query as text.
  public List<String> names(String sql, Object... parameters) {
    return query(sql, row -> RowDecoder.text(row, 0), parameters);
  }

  public <T> List<T> query(String sql, Function<Statement, T> reader, Object... parameters) {
    try (Statement statement = prepare.apply(sql)) {
      bind(statement, parameters);
      var rows = new ArrayList<T>();
      while (statement.step()) {
        rows.add(reader.apply(statement));
      }
      return rows;
    }
  }

  public void execute(String sql, Object... parameters) {
    try (Statement statement = prepare.apply(sql)) {
      bind(statement, parameters);
      statement.run();
    }
  }

  private static void bind(Statement statement, Object[] parameters) {
    for (int i = 0; i < parameters.length; i++) {
      if (parameters[i] instanceof Number number) {
        statement.bindLong(i + 1, number.longValue());
      } else {
        statement.bindText(i + 1, parameters[i].toString());
      }
    }
  }

  private static <T> @Nullable T first(List<T> rows) {
    return rows.isEmpty() ? null : rows.getFirst();
  }
}
