package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.component.HealthProblem;
import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Serves the rows of queries as instances, on real nodes.
class SqlServicesTest {
  private static final String SCHEMA =
      """
      CREATE TABLE machines (
        id TEXT NOT NULL PRIMARY KEY, app TEXT, host TEXT DEFAULT 'a', ip TEXT DEFAULT '10.1.0.1',
        port INTEGER DEFAULT 80, tags TEXT, meta TEXT, weight INTEGER, status TEXT);
      """;
  private static final String ALL =
      "SELECT app AS service, id, host, ip AS address, port, tags, meta, weight, status"
          + " FROM machines";

  private Path schema;
  private TestNodes nodes;
  private TestNode a;

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    schema = Files.writeString(directory.resolve("schema.sql"), SCHEMA);
    nodes = new TestNodes(directory);
    a = add("a");
  }

  @AfterEach
  void close() throws IOException {
    nodes.close();
  }

  @Test
  void followsTheRowsWithoutWritingAny() throws Exception {
    a.start();
    long versions = a.versions();
    a.execute(
        """
        INSERT INTO machines VALUES
          ('m1', 'shop', 'a', '10.1.0.1', 8080, '["v2", 7]', '{"release": 3}', 5, NULL),
          ('m2', 'shop', 'a', '', 8081, NULL, NULL, NULL, 'warning')
        """);

    a.expect("shop", "a/m1=passing", "a/m2=warning");
    Instance first = requireNonNull(a.catalog().instance("a", "m1"));
    assertThat(first.service())
        .isEqualTo(
            Service.of("m1", "shop", "10.1.0.1", 8080, "v2", "7")
                .withMeta(Map.of("release", "3"))
                .withWeights(new Service.Weights(5, 1)));
    assertThat(first.query()).isEqualTo("machines");
    assertThat(first.checks()).isEmpty();
    assertThat(a.check("m2").id()).isEqualTo(Check.ROW_STATUS_PREFIX + "m2");

    a.execute("UPDATE machines SET app = 'blog', status = 'critical' WHERE id = 'm2'");
    a.expect("blog", "a/m2=critical");
    a.execute("DELETE FROM machines WHERE id = 'm1'");
    a.expect("shop");
    assertThat(a.versions()).isEqualTo(versions + 3);
    assertThat(a.query("SELECT id FROM discovery_services")).isEmpty();
  }

  @Test
  void instanceFollowsTheMaintenanceOfItsNode() throws Exception {
    a.start().execute("INSERT INTO machines (id, app) VALUES ('m1', 'shop')");
    a.expect("shop", "a/m1=passing");

    a.registry().setNodeMaintenance(true, "reboot");
    a.expect("shop", "a/m1=critical");

    a.registry().setNodeMaintenance(false, "");
    a.expect("shop", "a/m1=passing");
  }

  @Test
  void registrationReplacesTheRowWithItsIdUntilItIsDeregistered() throws Exception {
    a.start().register("{'name': 'shop', 'id': 'm1', 'check': {'ttl': '1h', 'status': 'warning'}}");
    a.execute("INSERT INTO machines (id, app) VALUES ('m1', 'shop'), ('m2', 'shop')");
    a.expect("shop", "a/m1=warning", "a/m2=passing");
    var sizes = recordSizes("shop");

    a.registry().deregister("a", "m1");

    a.expect("shop", "a/m1=passing", "a/m2=passing");
    assertThat(sizes).containsOnly(2);
  }

  @Test
  void rejectsChangesThroughTheRegistry() throws Exception {
    a.start().registry().registerExternal(Node.of("db", "10.2.0.1"), false, null, List.of());
    a.execute(
        "INSERT INTO machines (id, app, host) VALUES ('m1', 'shop', 'a'), ('m2', 'shop', 'db')");
    a.expect("shop", "a/m1=passing", "db/m2=passing");

    String advice = "is a row of the query machines";
    assertThatThrownBy(() -> a.registry().deregister("a", "m1")).hasMessageContaining(advice);
    assertThatThrownBy(() -> a.registry().deregister("db", "m2")).hasMessageContaining(advice);
    assertThatThrownBy(() -> a.registry().setServiceMaintenance("m1", true, ""))
        .hasMessageContaining(advice);
    assertThat(a.instances("shop")).hasSize(2);
  }

  @Test
  void rowIsServedOnlyWhileItsNodeIsInTheCatalog() throws Exception {
    a.start().execute("INSERT INTO machines (id, app, host) VALUES ('m1', 'shop', 'db')");
    eventually(() -> assertThat(a.registry().sqlServices().instanceCount()).isOne());
    assertThat(a.instances("shop")).isEmpty();

    a.registry().registerExternal(Node.of("db", "10.2.0.1"), false, null, List.of());
    a.expect("shop", "db/m1=passing");

    a.registry().deregisterNode("db");
    a.expect("shop");
  }

  @Test
  void skipsAndCountsInvalidRowsUntilTheyAreCorrected() throws Exception {
    a.start()
        .execute(
            """
            INSERT INTO machines (id, app, port, tags) VALUES
              ('good', 'shop', 80, NULL), ('port', 'shop', 70000, NULL), ('json', 'shop', 80, 'v2'),
              ('blob', 'shop', 80, jsonb('["v2"]'))
            """);
    a.expect("shop", "a/good=passing");
    eventually(() -> assertThat(a.registry().sqlServices().invalidRowCount()).isEqualTo(3));

    a.execute("UPDATE machines SET port = iif(id = 'good', NULL, 80), tags = NULL");

    a.expect("shop", "a/blob=passing", "a/json=passing", "a/port=passing");
    eventually(() -> assertThat(a.registry().sqlServices().invalidRowCount()).isOne());
  }

  @Test
  void choosesAmongRowsWithOneIdWhateverTheirOrder() throws Exception {
    a.sqlServices =
        Map.of(
            "machines",
            "SELECT app AS service, 'x' AS id, host, ip AS address, port FROM machines");
    a.start();
    for (int port : List.of(82, 81, 83)) {
      a.execute("INSERT INTO machines (id, app, port) VALUES (%d, 'shop', %<d)".formatted(port));
    }
    eventually(() -> assertThat(a.registry().sqlServices().invalidRowCount()).isEqualTo(2));
    assertThat(ports("shop")).containsExactly(81);

    a.execute("DELETE FROM machines WHERE port = 81");
    eventually(() -> assertThat(ports("shop")).containsExactly(82));

    a.execute("DELETE FROM machines");
    a.expect("shop");
  }

  @Test
  void transactionThatReplacesAllInstancesNeverEmptiesTheirService() throws Exception {
    a.start();
    insertMany("old", "'shop'", 1500);
    eventually(() -> assertThat(a.instances("shop")).hasSize(1500));
    var sizes = recordSizes("shop");

    a.execute("UPDATE machines SET id = 'z' || id");

    eventually(() ->
        assertThat(a.instances("shop")).hasSize(1500).allMatch(each -> each.startsWith("a/z")));
    assertThat(sizes).hasSizeGreaterThan(2).allMatch(size -> size >= 1500);
  }

  @Test
  void restartedNodeIsReadyOnlyWithAllRows() throws Exception {
    a.start();
    a.sqlServices = Map.of();
    a.reload();
    insertMany("m", "'shop'", 3000);
    a.stop();
    a.sqlServices = Map.of("machines", ALL);

    a.start();

    assertThat(a.instances("shop")).hasSize(3000);
    assertThat(a.catalog().isComplete(Topic.Listing.ALL)).isTrue();
  }

  @Test
  void failingQueryFailsItsOwnAndUnknownServicesOnly() throws Exception {
    a.start().register("{'name': 'db'}");
    a.register("{'name': 'shop'}");
    a.execute("INSERT INTO machines (id, app) VALUES ('m1', 'shop')");
    a.expect("shop", "a/m1=passing", "a/shop=passing");

    a.sqlServices = Map.of("machines", ALL + " WHERE json(app)");
    a.reload();

    eventually(() -> assertThat(isComplete("shop")).isFalse());
    assertThat(problems()).singleElement().asString().contains("machines", "malformed JSON");
    assertThat(isComplete("unknown")).isFalse();
    assertThat(a.catalog().isComplete(Topic.Listing.SERVICES)).isFalse();
    assertThat(a.catalog().incompleteReason()).isEqualTo(Catalog.NO_RESULT);
    assertThat(isComplete("db")).isTrue();
    assertThat(a.registry().problems()).isEmpty();

    a.sqlServices = Map.of("machines", ALL);
    a.reload();
    eventually(() -> assertThat(isComplete("shop") && isComplete("unknown")).isTrue());
    assertThat(problems()).isEmpty();
  }

  @Test
  void reloadRejectsAQueryThatCannotBeParsedAndKeepsFollowingThePreviousOne() throws Exception {
    a.start();
    a.sqlServices = Map.of("machines", ALL.replace("FROM", "FORM"));

    assertThatThrownBy(a::reload)
        .hasMessageContaining("machines in discovery.sql_services cannot be parsed");

    a.execute("INSERT INTO machines (id, app) VALUES ('m1', 'shop')");
    a.expect("shop", "a/m1=passing");
  }

  @Test
  void changedQueryThatCannotRunLeavesThePreviousOneInUse() throws Exception {
    a.start().execute("INSERT INTO machines (id, app) VALUES ('m1', 'shop')");
    Map<String, String> faults =
        Map.of(
            ALL.replace("AS service", "AS srevice"),
            "must return service, id",
            ALL + " WHERE unknown(app)",
            "no such function",
            ALL + " JOIN machines other",
            "ambiguous column name",
            ALL + " WHERE random()",
            "random",
            ALL + " WHERE app = ?",
            "without parameters");

    for (var fault : faults.entrySet()) {
      a.sqlServices = Map.of("machines", fault.getKey());
      a.reload();

      assertThat(problems()).singleElement().asString().contains(fault.getValue(), "stays in use");
      a.expect("shop", "a/m1=passing");
    }
  }

  @Test
  void changedQueryReplacesThePreviousOneOnlyOnceItsTableExists() throws Exception {
    a.start();
    a.sqlServices = Map.of("machines", ALL.replace("machines", "later"));
    a.reload();

    assertThat(problems()).singleElement().asString().contains("no such table: later");
    a.execute("INSERT INTO machines (id, app) VALUES ('m1', 'shop')");
    a.expect("shop", "a/m1=passing");
    assertThat(isComplete("shop")).isTrue();

    a.context().store().applySchema(Deadline.NONE, List.of(SCHEMA.replace("machines", "later")));
    a.execute("INSERT INTO later (id, app) VALUES ('m2', 'shop')");
    a.expect("shop", "a/m2=passing");
    assertThat(problems()).isEmpty();
  }

  @Test
  void nodeStartsWithAMissingTableAndServesItOnceItExists() throws Exception {
    a.sqlServices = Map.of("later", ALL.replace("machines", "later"));
    a.start();
    assertThat(isComplete("shop")).isFalse();
    assertThat(problems()).singleElement().asString().contains("no such table: later");

    List<String> tables = List.of(SCHEMA.replace("machines", "later"));
    a.context().store().applySchema(Deadline.NONE, tables);
    a.execute("INSERT INTO later (id, app) VALUES ('m1', 'shop')");

    a.expect("shop", "a/m1=passing");
    eventually(() -> assertThat(isComplete("shop")).isTrue());
  }

  @Test
  void reloadChangesRenamesAndRemovesAQueryWithoutAGap() throws Exception {
    a.start().execute("INSERT INTO machines (id, app) VALUES ('m1', 'shop'), ('m2', 'shop')");
    a.expect("shop", "a/m1=passing", "a/m2=passing");
    var sizes = recordSizes("shop");

    a.sqlServices = Map.of("machines", ALL + " WHERE id = 'm1' ORDER BY port");
    a.reload();
    a.expect("shop", "a/m1=passing");

    a.sqlServices = Map.of("renamed", ALL + " WHERE id = 'm1'");
    a.reload();
    eventually(() ->
        assertThat(requireNonNull(a.catalog().instance("a", "m1")).query()).isEqualTo("renamed"));
    assertThat(sizes).doesNotContain(0, -1);

    a.sqlServices = Map.of();
    a.reload();
    a.expect("shop");
    assertThat(isComplete("shop")).isTrue();
  }

  @Test
  @Tag("long")
  void omitsAWholeServiceThatDoesNotFitUntilItDoes() throws Exception {
    a.catalogBytesMax = 200_000;
    a.start();
    insertMany("s", "'small'", 100);
    insertMany("l", "'large'", 10);
    eventually(() -> assertThat(a.instances("large")).hasSize(10));
    var sizes = recordSizes("small");

    insertMany("m", "'large'", 1000);

    a.expect("large");
    assertThat(isComplete("large")).isFalse();
    eventually(() ->
        assertThat(a.registry().problems())
            .extracting(HealthProblem::reason)
            .containsExactly(Catalog.INCOMPLETE));

    a.execute("DELETE FROM machines WHERE id LIKE 'm%'");
    eventually(() -> assertThat(isComplete("large")).isTrue());
    assertThat(a.instances("large")).hasSize(10);
    assertThat(a.registry().problems()).isEmpty();
    assertThat(sizes).containsOnly(100);
  }

  @Test
  @Tag("long")
  void peerServesTheRowsOfAHostUntilThatHostIsRemoved() throws Exception {
    a.start();
    TestNode b = add("b").start();
    b.execute("INSERT INTO machines (id, app, host, port) VALUES ('m1', 'shop', 'b', 0)");
    a.expect("shop", "b/m1=passing");

    b.registry().health().announcePresence(true);
    b.stop();
    a.expect("shop", "b/m1=critical");

    a.registry().deregisterNode("b");
    a.expect("shop");
  }

  private TestNode add(String name) throws IOException {
    TestNode node = nodes.add(name);
    node.schemaPaths.add(schema);
    node.sqlServices = Map.of("machines", ALL);
    return node;
  }

  private void insertMany(String prefix, String app, int count) {
    a.execute(
        """
        WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d)
        INSERT INTO machines (id, app) SELECT '%s' || i, %s FROM n
        """
            .formatted(count, prefix, app));
  }

  /// Records the size of a service after each change, or -1 if its lookups fail.
  private ConcurrentLinkedQueue<Integer> recordSizes(String service) {
    var sizes = new ConcurrentLinkedQueue<Integer>();
    var _ =
        a.catalog()
            .watch(
                new Topic.OfService(service),
                () -> sizes.add(isComplete(service) ? a.instances(service).size() : -1));
    return sizes;
  }

  private boolean isComplete(String service) {
    return a.catalog().isComplete(new Topic.OfService(service));
  }

  private List<Integer> ports(String service) {
    return a.catalog().service(service).instances().stream()
        .map(each -> each.service().port())
        .toList();
  }

  private List<String> problems() {
    return a.context().problems().list().stream()
        .filter(each -> each.code() == ProblemCode.SQL_SERVICES_FAILING)
        .map(NodeProblem::message)
        .toList();
  }
}
