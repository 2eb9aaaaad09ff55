package dev.verdigris.discovery.dns;

import static dev.verdigris.discovery.dns.DnsFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.queries.QueryIndex;
import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.testing.TestStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;

class SqlZoneTest {
  private static final String RECORDS =
      "CREATE TABLE records(id INTEGER NOT NULL PRIMARY KEY, name TEXT, type TEXT, value, node"
          + " TEXT)";
  private static final String ALL = "SELECT name, type, value, node FROM records";

  private final DnsFixture dns = DnsFixture.ready();
  private final List<SqlZone> zones = new ArrayList<>();
  private Map<String, Host> hosts = Map.of();
  private Store store;
  private LiveQueries live;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = TestStores.openWithOneReader(directory.resolve("db.sqlite"), List.of(RECORDS));
    live = LiveQueries.open(store, LiveConfig.of(directory.resolve("live")));
  }

  @AfterEach
  void close() {
    zones.forEach(SqlZone::close);
    live.close();
    store.close();
  }

  @Test
  void servesEachRecordTypeWithWildcardsAndAliases() {
    dns.register("b", Service.of("db", "db", "", 5432));
    insert(
        """
        ('App', NULL, '10.2.0.1'), ('app', 'a', '10.2.0.2'), ('app', NULL, 'fd00::1'),
        ('app', 'TXT', 'say "hi"; ok'), ('app', 'CNAME', 'example.com'), ('@', 'MX', '10 mail.example'),
        ('_app._tcp', 'SRV', '1 5 8080 app.internal'), ('*.preview', NULL, '10.2.0.3'),
        ('x.fixed.preview', NULL, '10.2.0.4'), ('db', 'CNAME', 'db.service.consul'),
        ('count', 'TXT', 42), ('long', 'TXT', printf('%.300c', 'x')), ('1', 'PTR', 'app.internal.')
        """);
    serve("internal", ALL, 100);

    awaitAnswer("APP.internal", "A", "A 10.2.0.1; A 10.2.0.2");
    assertThat(dns.lookup("app.internal", "AAAA")).isEqualTo("AAAA fd00:0:0:0:0:0:0:1");
    assertThat(dns.lookup("app.internal", "TXT")).isEqualTo("TXT \"say \\\"hi\\\"; ok\"");
    assertThat(dns.lookup("app.internal", "CNAME")).isEqualTo("NODATA");
    assertThat(dns.lookup("count.internal", "TXT")).isEqualTo("TXT 42");
    assertThat(dns.lookup("long.internal", "TXT")).matches("TXT \"?x{255}\"? \"?x{45}\"?");
    assertThat(dns.lookup("internal", "MX")).isEqualTo("MX 10 mail.example.");
    assertThat(dns.lookup("internal", "SOA")).startsWith("SOA ns.internal. hostmaster.internal.");
    assertThat(dns.lookup("internal", "NS")).isEqualTo("NS a.node.dc1.consul.");
    assertThat(dns.lookup("1.internal", "PTR")).isEqualTo("PTR app.internal.");
    assertThat(dns.lookup("_app._tcp.internal", "SRV")).isEqualTo("SRV 1 5 8080 app.internal.");
    assertThat(dns.lookup("_tcp.internal", "SRV")).isEqualTo("NODATA");
    assertThat(dns.lookup("a.b.preview.internal", "A")).isEqualTo("A 10.2.0.3");
    assertThat(dns.lookup("fixed.preview.internal", "A")).isEqualTo("NODATA");
    assertThat(dns.lookup("y.fixed.preview.internal", "A")).isEqualTo("NXDOMAIN");
    assertThat(dns.lookup("db.internal", "A")).isEqualTo("A 10.0.0.2; CNAME db.service.consul.");
    assertThat(dns.send("app.internal", "A").getSection(Section.ANSWER).getFirst().getTTL())
        .isEqualTo(7);
  }

  @Test
  void followsInsertsUpdatesAndDeletes() {
    serve("internal", "SELECT name, value FROM records", 100);
    awaitAnswer("a.eu.internal", "A", "NXDOMAIN");

    insert("('a.eu', NULL, '10.2.0.1'), ('a.eu', NULL, '10.2.0.1'), ('a.eu', NULL, '10.2.0.2')");
    awaitAnswer("a.eu.internal", "A", "A 10.2.0.1; A 10.2.0.2");

    execute("UPDATE records SET name = 'b.eu' WHERE value = '10.2.0.2'");
    awaitAnswer("b.eu.internal", "A", "A 10.2.0.2");
    awaitAnswer("a.eu.internal", "A", "A 10.2.0.1");
    assertThat(dns.lookup("eu.internal", "A")).isEqualTo("NODATA");

    execute("DELETE FROM records");
    awaitAnswer("eu.internal", "A", "NXDOMAIN");
    awaitAnswer("a.eu.internal", "A", "NXDOMAIN");
    assertThat(dns.lookup("internal", "A")).isEqualTo("NODATA");
  }

  @Test
  void ordersRecordsByTheRoundTripTimeToTheirNode() {
    dns.catalog.setRoundTrips(Map.of("b", 20_000_000L, "far", 90_000_000L));
    execute(
        "INSERT INTO records(id, name, value, node) VALUES (1, 'app', '10.2.0.3', 'far'), (2,"
            + " 'app', '10.2.0.4', NULL), (3, 'app', '10.2.0.1', 'a'), (4, 'app', '10.2.0.2',"
            + " 'b')");
    serve("internal", ALL, 100);
    awaitAnswer("internal", "A", "NODATA");

    for (int i = 0; i < 10; i++) {
      assertThat(DnsFixture.records(dns.send("app.internal", "A"), Section.ANSWER))
          .containsExactly("A 10.2.0.1", "A 10.2.0.2", "A 10.2.0.3", "A 10.2.0.4");
    }
  }

  @Test
  void leavesOutTheRecordsOfHostsThatAreNotRoutable() {
    insertHosted(
        """
        ('app', NULL, '10.2.0.1', 'b'), ('app', NULL, '10.2.0.2', 'c'), ('app', NULL, '10.2.0.3', NULL),
        ('app', NULL, '10.2.0.4', 'stranger'), ('shared', NULL, '10.2.0.5', 'b'),
        ('shared', NULL, '10.2.0.5', 'c'), ('only', NULL, '10.2.0.1', 'b'),
        ('alias', 'CNAME', 'example.com', 'b'), ('*', NULL, '10.2.0.9', NULL)
        """);
    serve("internal", ALL, 100);
    awaitAnswer("app.internal", "A", "A 10.2.0.1; A 10.2.0.2; A 10.2.0.3; A 10.2.0.4");

    hosts = Map.of("b", host(State.DOWN, false), "c", host(State.UNSUPERVISED, false));
    assertThat(dns.lookup("app.internal", "A")).isEqualTo("A 10.2.0.2; A 10.2.0.3; A 10.2.0.4");
    assertThat(dns.lookup("shared.internal", "A")).isEqualTo("A 10.2.0.5");
    assertThat(dns.lookup("only.internal", "A")).isEqualTo("NODATA");
    assertThat(dns.lookup("alias.internal", "A")).isEqualTo("NODATA");

    hosts = Map.of("b", host(State.ALIVE, false), "c", host(State.REMOVED, false));
    assertThat(dns.lookup("app.internal", "A")).isEqualTo("A 10.2.0.1; A 10.2.0.3; A 10.2.0.4");
    assertThat(dns.lookup("shared.internal", "A")).isEqualTo("A 10.2.0.5");
    assertThat(dns.lookup("only.internal", "A")).isEqualTo("A 10.2.0.1");
  }

  @Test
  void isolatedNodeFallsBackToTheLastKnownHostsOnlyForANameWithoutOthers() {
    insertHosted(
        """
        ('app', NULL, '10.2.0.1', 'a'), ('app', NULL, '10.2.0.2', 'b'), ('far', 'TXT', 'note', NULL),
        ('far', NULL, '10.2.0.2', 'b'), ('far', NULL, '10.2.0.3', 'c')
        """);
    hosts =
        Map.of(
            "a", host(State.ALIVE, false),
            "b", host(State.UNREACHABLE, true),
            "c", host(State.DOWN, false));
    serve("internal", ALL, 100);

    awaitAnswer("app.internal", "A", "A 10.2.0.1");
    assertThat(dns.lookup("far.internal", "A")).isEqualTo("A 10.2.0.2");
  }

  @Test
  void keepsTheRecordsOfAllHostsWithoutOnlyRoutable() {
    insertHosted("('app', NULL, '10.2.0.1', 'b')");
    hosts = Map.of("b", host(State.DOWN, false));

    serve(new DnsConfig.SqlZone("internal", ALL, 0, false, false), 100);

    awaitAnswer("app.internal", "A", "A 10.2.0.1");
  }

  @Test
  void leavesOutTheRecordsOfUnknownHostsWithOnlyKnownHosts() {
    insertHosted(
        "('app', NULL, '10.2.0.1', 'a'), ('app', NULL, '10.2.0.2', 'gone'), ('app', NULL,"
            + " '10.2.0.3', NULL)");
    hosts = Map.of("a", host(State.ALIVE, false));

    serve(new DnsConfig.SqlZone("internal", ALL, 0, true, true), 100);

    awaitAnswer("app.internal", "A", "A 10.2.0.1; A 10.2.0.3");
  }

  @Test
  void skipsAndCountsInvalidRowsUntilTheyAreCorrected() {
    insert(
        """
        ('good', NULL, '10.2.0.1'), ('bad', NULL, 'localhost'), ('bad', 'AAAA', '10.2.0.1'),
        ('bad', 'SRV', '1 1 70000 a'), ('bad', 'NS', 'a'), ('bad', 'TXT', x'00'), ('bad', 'A', NULL),
        ('a..b', NULL, '10.2.0.1'), ('@', 'CNAME', 'a'), ('bad', 'TXT', printf('%.5000c', 'x'))
        """);
    SqlZone zone = serve("internal", ALL, 100);

    awaitAnswer("good.internal", "A", "A 10.2.0.1");
    assertThat(dns.lookup("bad.internal", "A")).isEqualTo("NXDOMAIN");
    assertThat(zone.invalidRowCount()).isEqualTo(9);

    execute("UPDATE records SET value = '10.2.0.9' WHERE value = 'localhost'");
    awaitAnswer("bad.internal", "A", "A 10.2.0.9");
    await().until(() -> zone.invalidRowCount() == 8);
  }

  @Test
  void failsUntilItsTableExists() {
    SqlZone zone = serve("internal", "SELECT app AS name, ip AS value FROM machines", 100);
    assertThat(awaitProblem(zone)).contains("internal", "no such table: machines");
    assertThat(dns.lookup("app.internal", "A")).isEqualTo("SERVFAIL");

    store.applySchema(
        Deadline.NONE,
        List.of(RECORDS, "CREATE TABLE machines(app TEXT NOT NULL PRIMARY KEY, ip TEXT)"));
    execute("INSERT INTO machines VALUES ('app', '10.2.0.1')");

    awaitAnswer("app.internal", "A", "A 10.2.0.1");
    assertThat(zone.problem()).isNull();
  }

  @Test
  void loadsWhenTheNodeHasCaughtUp() {
    var starting = new DnsFixture();
    zones.add(
        SqlZone.start(
            new DnsConfig.SqlZone("internal", ALL, 0), starting.catalog, Map::of, live, 9));
    starting.responder =
        new Responder(
            starting.catalog, () -> QueryIndex.EMPTY, zones, DnsFixture.CONFIG, starting.stats);
    insert("('app', NULL, '10.2.0.1')");
    assertThat(starting.lookup("app.internal", "A")).isEqualTo("SERVFAIL");
    assertThat(live.list()).isEmpty();

    starting.catalog.markReady();

    await().until(() -> !starting.lookup("app.internal", "A").equals("SERVFAIL"));
    assertThat(starting.lookup("app.internal", "A")).isEqualTo("A 10.2.0.1");
  }

  @Test
  void rejectsUnknownColumnsAndStatementsThatWrite() {
    insert("('app', NULL, '10.2.0.1')");

    assertThat(awaitProblem(serve("one", "SELECT name, value, type AS kind FROM records", 100)))
        .contains("[name, value, kind]", "must return name and value");
    assertThat(awaitProblem(serve("two", "DELETE FROM records RETURNING name, value", 100)))
        .contains("zone two");
    serve("three", ALL, 100);
    awaitAnswer("app.three", "A", "A 10.2.0.1");
  }

  @Test
  void failsInsteadOfServingAPartWhenItExceedsTheRowLimit() {
    insert("('a', NULL, '10.2.0.1')");
    SqlZone zone = serve("internal", ALL, 1);
    awaitAnswer("a.internal", "A", "A 10.2.0.1");

    insert("('b', NULL, '10.2.0.2')");

    assertThat(awaitProblem(zone)).contains("more than 1 rows");
    assertThat(dns.lookup("a.internal", "A")).isEqualTo("SERVFAIL");
  }

  @Test
  void zoneBelowAnotherTakesPrecedenceAndMakesItsParentsExist() {
    insert("('app', NULL, '10.2.0.1')");
    serve("apps.sql.consul", ALL, 100);

    awaitAnswer("app.apps.sql.consul", "A", "A 10.2.0.1");
    assertThat(dns.lookup("sql.consul", "A")).isEqualTo("NODATA");
  }

  @Test
  void reloadAddsAndRemovesZones() throws Exception {
    insert("('app', NULL, '10.2.0.1')");
    var frontEnd =
        new DnsFrontEnd(
            dns.catalog,
            Map::of,
            () -> QueryIndex.EMPTY,
            () -> live,
            withZone("one"),
            () -> withZone("one"),
            SocketBinder.withoutStore(),
            CompletableFuture.completedFuture(null));
    frontEnd.start();
    try {
      var resolver = new SimpleResolver(frontEnd.addresses().getFirst());
      await().until(() -> resolve(resolver, "app.one").equals("A 10.2.0.1"));

      frontEnd.reload(withZone("two"));

      await().until(() -> resolve(resolver, "app.two").equals("A 10.2.0.1"));
      assertThat(resolve(resolver, "app.one")).isEqualTo("REFUSED");
    } finally {
      frontEnd.stop();
    }
    assertThat(live.list()).allMatch(query -> query.subscribers() == 0);
  }

  private static String resolve(SimpleResolver resolver, String name) throws IOException {
    return DnsFixture.summary(resolver.send(DnsFixture.query(name, "A")));
  }

  private static DnsConfig withZone(String name) {
    var zone = new DnsConfig.SqlZone(name, ALL, 0);
    return new DnsConfig(
        List.of(DnsFixture.ANY_PORT), "consul", 0, false, true, 512, List.of(zone), List.of());
  }

  private SqlZone serve(String name, String query, int rowsMax) {
    return serve(new DnsConfig.SqlZone(name, query, 7), rowsMax);
  }

  private SqlZone serve(DnsConfig.SqlZone config, int rowsMax) {
    zones.add(SqlZone.start(config, dns.catalog, () -> hosts, live, rowsMax));
    dns.responder =
        new Responder(dns.catalog, () -> QueryIndex.EMPTY, zones, DnsFixture.CONFIG, dns.stats);
    return zones.getLast();
  }

  private void awaitAnswer(String name, String type, String expected) {
    await().untilAsserted(() -> assertThat(dns.lookup(name, type)).isEqualTo(expected));
  }

  private static String awaitProblem(SqlZone zone) {
    await().until(() -> zone.problem() != null);
    NodeProblem problem = zone.problem();
    return problem == null || problem.code().isCritical() ? "" : problem.message();
  }

  /// @param rows values for `name`, `type` and `value`
  private void insert(String rows) {
    execute(
        "INSERT INTO records(id, name, type, value) SELECT abs(random()), * FROM (VALUES "
            + rows
            + ")");
  }

  /// @param rows values for `name`, `type`, `value` and `node`
  private void insertHosted(String rows) {
    execute(
        "INSERT INTO records(id, name, type, value, node) SELECT abs(random()), * FROM (VALUES "
            + rows
            + ")");
  }

  private static Host host(State state, boolean isLastKnown) {
    return new Host("", null, "", state, 0, 0, Map.of(), isLastKnown, false, null, null);
  }

  private void execute(String sql) {
    store.transact(Deadline.NONE, session -> session.execute(sql));
  }
}
