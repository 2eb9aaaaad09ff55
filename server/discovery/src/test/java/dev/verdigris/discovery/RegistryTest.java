package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.Registry;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.schema.Permission;
import dev.verdigris.store.Feed;
import dev.verdigris.store.database.PeerSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests registration on one real node.
class RegistryTest {
  @TempDir private Path directory;
  private TestNodes nodes;
  private TestNode a;

  @BeforeEach
  void createNode() throws Exception {
    nodes = new TestNodes(directory);
    a = nodes.add("a");
  }

  @AfterEach
  void stopNode() throws IOException {
    nodes.close();
  }

  @Test
  void registrationsAndStatusesSurviveARestartWithoutAWrite() throws Exception {
    a.start();
    a.register(
        "{'name':'web','id':'1','port':80,'tags':['x'],'meta':{'b':'2','a':'1'},'check':{'ttl':'1h'},"
            + "'weights':{'passing':3,'warning':0},'tagged_addresses':{'wan':{'address':'::1','port':1}}}");
    a.registry().updateTtl("service:1", Status.WARNING, "half \ud83d of a pair\0");
    a.register("{'name':'web','id':'2'}");
    a.registry().setServiceMaintenance("2", true, "");
    eventually(
        () -> assertThat(a.query("SELECT status FROM discovery_checks")).contains("warning"));
    List<Service> services = a.catalog().instancesOn("a").stream().map(Instance::service).toList();
    long index = a.catalog().lastIndex();
    long versions = a.versions();

    a.stop();
    a.start();

    assertThat(a.instances("WEB")).containsExactly("a/1=warning", "a/2=critical");
    assertThat(a.catalog().instancesOn("a")).extracting(Instance::service).isEqualTo(services);
    assertThat(a.catalog().service("web").index()).isGreaterThan(index);
    assertThat(a.versions()).isEqualTo(versions);
    assertThat(PeerSnapshot.hasLocalObjects(a.data.resolve("state.db"))).isFalse();
  }

  @Test
  void registrationsSurviveTheReplacementOfTheDatabase() throws Exception {
    a.start();
    a.register("{'name':'web','check':{'ttl':'1h'}}");
    a.registry().updateTtl("service:web", Status.PASSING, "");
    a.stop();
    for (String suffix : List.of("", "-wal", "-shm")) {
      Files.deleteIfExists(a.data.resolve("state.db" + suffix));
    }

    a.start();

    assertThat(a.instances("web")).containsExactly("a/web=passing");
  }

  @Test
  void registeringAgainKeepsStatusAndMaintenance() throws Exception {
    a.start();
    a.register("{'name':'web','checks':[{'ttl':'1h'},{'ttl':'1h'}]}");
    a.registry().updateTtl("service:web:1", Status.PASSING, "");
    a.registry().setServiceMaintenance("web", true, "");

    a.registry()
        .registerAll(
            Definitions.parseFile(
                "{\"name\":\"web\",\"check\":{\"id\":\"service:web:1\",\"ttl\":\"2h\"}}", false));

    assertThat(requireNonNull(a.catalog().instance("a", "web")).checks())
        .extracting(check -> check.id() + "=" + check.status().label())
        .containsExactly("_service_maintenance:web=critical", "service:web:1=passing");
    a.registry().setServiceMaintenance("web", false, "");
    assertThat(a.instances("web")).containsExactly("a/web=passing");
    a.registry().setNodeMaintenance(true, "reboot");
    assertThat(a.instances("web")).containsExactly("a/web=critical");
    assertThat(a.query("SELECT status FROM discovery_instances")).containsExactly("critical");
  }

  @Test
  void rejectedChangesLeaveEverythingAsItWas() throws Exception {
    a.servicesMax = 2;
    a.start();
    a.register("{'name':'web','check':{'id':'c','ttl':'1h'}}");
    long versions = a.versions();
    Registry registry = a.registry();

    assertThatThrownBy(() -> a.register("{'name':'db','check':{'id':'c','ttl':'1h'}}"))
        .hasMessageContaining("already belongs to service web");
    assertThatThrownBy(() ->
            a.registry()
                .registerAll(
                    Definitions.parseFile(
                        "{\"services\":[{\"name\":\"x\"},{\"name\":\"y\"}]}", false)))
        .hasMessageContaining("discovery.max_services");
    assertThatThrownBy(() ->
            a.registry()
                .registerAll(
                    Definitions.parseFile(
                        "{\"name\":\"x\",\"check\":{\"args\":[\"true\"],\"interval\":\"1s\"}}",
                        true)))
        .hasMessageContaining("runs a program");
    assertThatThrownBy(() ->
            registry.registerCheck(
                Definitions.check(Map.of("Name", "d", "TTL", "1s", "ServiceID", "none"))))
        .hasMessageContaining("no service with the ID none");
    assertThatThrownBy(() -> registry.deregister("a", "none"))
        .isInstanceOf(RegistryException.class);
    assertThatThrownBy(() -> registry.updateTtl("none", Status.PASSING, ""))
        .isInstanceOf(RegistryException.class);

    a.stop();
    a.start();
    assertThat(a.catalog().services()).extracting(ServiceView::name).containsExactly("web");
    assertThat(a.versions()).isEqualTo(versions);
  }

  @Test
  void followsDefinitionFilesAndKeepsThePreviousContentOfABrokenOne() throws Exception {
    Path services = Files.createDirectory(directory.resolve("services"));
    Path web = services.resolve("web.json");
    Files.writeString(web, "\ufeff{\"service\":\r\n{\"name\":\"web\"}}", StandardCharsets.UTF_16LE);
    Files.writeString(services.resolve("notes.txt"), "not a definition");
    a.servicePaths.add(services);
    a.start();
    assertThat(a.instances("web")).containsExactly("a/web=passing");
    assertThatThrownBy(() -> a.registry().deregister("a", "web"))
        .hasMessageContaining("definition file");
    assertThatThrownBy(() -> a.register("{'name':'web'}")).hasMessageContaining("definition file");

    Files.writeString(web, "{\"service\":{\"name\":\"web\",\"port\":70000}}");
    Files.writeString(services.resolve("db.json"), "{\"services\":[{\"name\":\"db\"}]}");

    a.expect("db", "a/db=passing");
    assertThat(a.instances("web")).containsExactly("a/web=passing");
    eventually(() ->
        assertThat(a.context().problems().list())
            .anySatisfy(problem -> assertThat(problem.message()).contains("web.json", "70000")));

    Files.delete(web);
    a.reload();

    assertThat(a.instances("web")).isEmpty();
    assertThat(a.context().problems().has(ProblemCode.INVALID_SERVICE_FILE)).isFalse();
  }

  @Test
  void keepsDefinitionsAndMaintenanceWhileTheirDirectoryIsMissing() throws Exception {
    Path services = Files.createDirectory(directory.resolve("services"));
    Files.writeString(services.resolve("web.json"), "{\"name\":\"web\"}");
    a.servicePaths.add(services);
    a.start();
    a.registry().setServiceMaintenance("web", true, "");

    Path moved = Files.move(services, directory.resolve("moved"));
    a.reload();
    assertThat(a.context().problems().has(ProblemCode.INVALID_SERVICE_FILE)).isTrue();
    a.expect("web", "a/web=critical");

    Files.move(moved, services);
    a.reload();
    assertThat(a.context().problems().has(ProblemCode.INVALID_SERVICE_FILE)).isFalse();
    assertThat(a.instances("web")).containsExactly("a/web=critical");
  }

  @Test
  @Tag("long")
  void removesADeletedFileOnlyAfterTheFilesHaveSettled() throws Exception {
    Path services = Files.createDirectory(directory.resolve("services"));
    Path web = Files.writeString(services.resolve("web.json"), "{\"name\":\"web\"}");
    a.servicePaths.add(services);
    a.start();
    a.registry().setServiceMaintenance("web", true, "");

    Files.delete(web);
    Path db = Files.writeString(services.resolve("db.json"), "{\"name\":\"db\"}");
    a.expect("db", "a/db=passing");
    assertThat(a.instances("web")).containsExactly("a/web=critical");

    Files.writeString(services.resolve("web.hcl"), "service { name = \"web\" }");
    Files.writeString(db, "");
    a.expect("db");
    assertThat(a.instances("web")).containsExactly("a/web=critical");
    assertThat(a.context().problems().has(ProblemCode.INVALID_SERVICE_FILE)).isFalse();
  }

  @Test
  void nodeHasTaggedAddressesOfItsFamily() throws Exception {
    a.start();

    assertThat(a.catalog().localNode().taggedAddresses())
        .containsOnlyKeys("lan", "wan", "lan_ipv4", "wan_ipv4");
  }

  @Test
  void tablesExistDespiteRejectedSchemaFilesAndSurviveADestructiveReload() throws Exception {
    Path schema = Files.writeString(directory.resolve("schema.sql"), "CREATE TABLE (");
    a.schemaPaths.add(schema);
    a.start();
    a.register("{'name':'web'}");
    long versions = a.versions();

    Files.writeString(schema, "CREATE TABLE t (id TEXT PRIMARY KEY NOT NULL);");
    a.context().schema().apply(Permission.DESTRUCTIVE);

    assertThat(a.query("SELECT id FROM discovery_instances")).containsExactly("web");
    assertThat(a.versions()).isEqualTo(versions);
  }

  private void startWithMirrorTables() throws Exception {
    a.schemaPaths.add(
        Files.writeString(
            directory.resolve("schema.sql"),
            """
            CREATE TABLE consul_services (node TEXT NOT NULL, id TEXT NOT NULL, name TEXT, tags TEXT,
              meta TEXT, port INTEGER, address TEXT, PRIMARY KEY (node, id));
            CREATE TABLE consul_checks (node TEXT NOT NULL, id TEXT NOT NULL, service_id TEXT,
              name TEXT, status TEXT, output TEXT, updated_at INTEGER, PRIMARY KEY (node, id));
            """));
    a.start();
  }

  @Test
  void registrationContinuesTheStatusAndMaintenanceOfItsMirroredInstance() throws Exception {
    startWithMirrorTables();
    a.execute(
        "INSERT INTO consul_services (node, id, name, port) VALUES ('a', 'up', 'web', 80),"
            + " ('a', 'drained', 'web', 81), ('a', 'moved', 'web', 82)");
    a.execute(
        "INSERT INTO consul_checks (node, id, service_id, status) VALUES"
            + " ('a', 'service:up', 'up', 'passing'), ('a', 'service:moved', 'moved', 'passing'),"
            + " ('a', '_service_maintenance:drained', 'drained', 'critical')");
    a.expect("web", "a/drained=critical", "a/moved=passing", "a/up=passing");

    a.register("{'name':'web','id':'up','port':80,'check':{'ttl':'1h'}}");
    a.register("{'name':'web','id':'drained','port':81}");
    a.register("{'name':'web','id':'moved','port':90,'check':{'ttl':'1h'}}");

    assertThat(a.instances("web"))
        .containsExactly("a/drained=critical", "a/moved=critical", "a/up=passing");
  }

  @Test
  void mirroredInstanceReplacesADeregisteredOneWithoutAGap() throws Exception {
    startWithMirrorTables();
    a.execute("INSERT INTO consul_services (node, id, name) VALUES ('a', 'w', 'web')");
    a.execute("INSERT INTO consul_checks VALUES ('a', 'service:w', 'w', 'c', 'passing', '', 1)");
    a.expect("web", "a/w=passing");
    a.register("{'name':'web','id':'w','check':{'ttl':'1h'}}");
    var seen = new CopyOnWriteArrayList<List<String>>();

    try (var _ =
        a.catalog().watch(new Topic.OfService("web"), () -> seen.add(a.instances("web")))) {
      a.registry().deregister("a", "w");
      eventually(() -> assertThat(a.check("w").isMirrored()).isTrue());
    }

    assertThat(seen).containsOnly(List.of("a/w=passing"));
  }

  @Test
  void announcedDeregistrationDoesNotHideALaterMirroredInstance() throws Exception {
    startWithMirrorTables();
    a.register("{'name':'web','id':'w','check':{'ttl':'1h'}}");
    a.registry().deregister("a", "w");

    a.execute(
        "INSERT INTO consul_services (node, id, name, meta) VALUES ('a', 'w', 'web',"
            + " json_object('consul-details', '{\"Weights\":{\"Passing\":7}}'))");
    a.execute("INSERT INTO consul_checks VALUES ('a', 'service:w', 'w', 'c', 'passing', '', 1)");

    a.expect("web", "a/w=passing");
    Service mirrored = requireNonNull(a.catalog().instance("a", "w")).service();
    assertThat(mirrored.weights().passing()).isEqualTo(7);
    assertThat(mirrored.meta()).isEmpty();
  }

  @Test
  void overriddenTagsLastUntilTheDefinitionHasOthers() throws Exception {
    a.start();
    a.register("{'name':'db','tags':['replica'],'enable_tag_override':true}");
    a.register("{'name':'web'}");
    Node host = a.catalog().localNode();

    a.registry().registerExternal(host, true, Service.of("db", "db", "", 0, "primary"), List.of());
    a.stop();
    a.start();

    assertThat(a.catalog().service("db").tags()).containsExactly("primary");
    a.register("{'name':'db','tags':['spare'],'enable_tag_override':true}");
    assertThat(a.catalog().service("db").tags()).containsExactly("spare");
    assertThatThrownBy(() ->
            a.registry()
                .registerExternal(host, true, Service.of("web", "web", "", 0, "x"), List.of()))
        .hasMessageContaining("writes its own rows");
  }

  @Test
  void showsRowsOfConsulSyncBelowItsOwn() throws Exception {
    startWithMirrorTables();

    a.execute(
        "INSERT INTO consul_services VALUES ('old', 'w', 'web', '[\"v1\"]', '{}', 80, '10.0.0.9'),"
            + " ('a', 'w', 'web', '[]', '{}', 80, '')");
    a.execute(
        "INSERT INTO consul_checks VALUES ('old', 'c', 'w', 'c', 'warning', '', 1), ('a', 'c', 'w',"
            + " 'c', 'critical', '', 1)");

    a.expect("web", "a/w=critical", "old/w=warning");
    assertThat(requireNonNull(a.catalog().instance("old", "w")).service().tags())
        .containsExactly("v1");
    assertThatThrownBy(() -> a.registry().deregister("old", "w")).hasMessageContaining("in Consul");
    a.register("{'name':'web','id':'w'}");
    assertThat(a.instances("web")).containsExactly("a/w=passing", "old/w=warning");
    a.execute("DELETE FROM consul_services");
    a.execute("DELETE FROM consul_checks");
    eventually(
        () -> assertThat(a.catalog().nodes()).extracting(NodeView::name).containsExactly("a"));
  }

  @Test
  void servesExternalNodesAndToleratesMalformedRows() throws Exception {
    a.start();
    a.registry()
        .registerExternal(
            Node.of("db1", "10.0.0.5"),
            false,
            Service.of("db", "db", "", 5432),
            List.of(Check.of("c", "db", Status.WARNING)));
    assertThat(a.instances("db")).containsExactly("db1/db=warning");
    assertThat(requireNonNull(a.catalog().node("db1")).checks()).isEmpty();

    a.execute(
        "INSERT INTO discovery_services (node, id, name, tags, meta, port, extras) VALUES ('db1',"
            + " 'odd', 'db', '[', '7', 70000, 'x'), ('db1', '', 'db', '', '', 1, ''), ('ghost',"
            + " 'g', 'db', '', '', 1, '')");
    a.execute("UPDATE discovery_checks SET status = 'fine'");

    a.expect("db", "db1/db=critical", "db1/odd=passing");
    a.registry().deregisterNode("db1");
    assertThat(a.instances("db")).isEmpty();
  }

  @Test
  void readsEverythingAgainWhenOneTransactionTouchesTooManyRows() throws Exception {
    a.start();
    a.execute("INSERT INTO discovery_nodes (name) VALUES ('bulk')");

    a.execute(
        "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < "
            + Feed.KEYS_MAX
            + ") INSERT INTO discovery_services (node, id, name) SELECT 'bulk', i, 'bulk' FROM n");

    eventually(() ->
        assertThat(a.catalog().service("bulk").instances().size()).isEqualTo(Feed.KEYS_MAX + 1));
    a.execute("UPDATE discovery_services SET name = 'web' WHERE id = '7'");
    a.expect("web", "bulk/7=passing");
  }
}
