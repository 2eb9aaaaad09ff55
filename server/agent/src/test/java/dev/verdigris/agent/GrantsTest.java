package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// Sends the same statements through every entry point, and expects the same decision from all.
///
/// An admin runs each statement first, so that the restricted user meets cached statements and
/// shared live queries.
@Timeout(120)
class GrantsTest {
  private static final String ADMIN = "root";
  private static final String APP = "app";

  @TempDir private static Path directory;
  private static AccessNode node;
  private static Connection app;

  @BeforeAll
  static void start() throws Exception {
    Files.writeString(
        directory.resolve("schema.sql"),
        """
        CREATE TABLE mine (id INTEGER PRIMARY KEY NOT NULL, a TEXT UNIQUE);
        CREATE TABLE shown (id INTEGER PRIMARY KEY NOT NULL, a TEXT);
        CREATE TABLE hidden (id INTEGER PRIMARY KEY NOT NULL, a TEXT);
        CREATE TABLE my_audited (id INTEGER PRIMARY KEY NOT NULL, a TEXT);
        CREATE TABLE my_parent (id INTEGER PRIMARY KEY NOT NULL, a TEXT);
        CREATE TABLE child (id INTEGER PRIMARY KEY NOT NULL,
          parent INTEGER REFERENCES my_parent ON DELETE CASCADE);
        """);
    node =
        new AccessNode(
            directory,
            "db.schema_paths = ['%s/schema.sql']\ndb.ddl = 'cluster'\naccess.required = true"
                .formatted(directory));
    node.addUser(ADMIN, "admin", null, null);
    node.addUser(APP, "write", List.of("SHOWN", "child"), List.of("mine", "my_*"));
    for (String sql :
        List.of(
            "CREATE VIEW of_shown AS SELECT * FROM shown",
            "CREATE VIEW of_hidden AS SELECT * FROM hidden",
            "CREATE VIEW joined AS SELECT mine.id FROM mine JOIN hidden USING (a)",
            "CREATE TABLE my_local (id INTEGER, a TEXT)",
            "CREATE TABLE hidden_local (id INTEGER, a TEXT)",
            "CREATE VIRTUAL TABLE my_search USING fts5(a)",
            "CREATE VIRTUAL TABLE hidden_search USING fts5(a)",
            "CREATE TRIGGER audit AFTER INSERT ON my_audited BEGIN INSERT INTO hidden (a) VALUES"
                + " (new.a); END",
            "CREATE TRIGGER peek AFTER UPDATE ON my_audited BEGIN INSERT INTO mine (a) SELECT a"
                + " FROM hidden WHERE 0; END")) {
      assertThat(transact(ADMIN, sql)).as(sql).isEqualTo(200);
    }
    app = node.logIn(APP, APP);
  }

  @AfterAll
  static void stop() throws SQLException {
    app.close();
    node.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | true  | SELECT * FROM mine
          true  | true  | SELECT * FROM Shown
          true  | true  | SELECT * FROM of_shown
          true  | true  | SELECT id FROM mine JOIN shown USING (id)
          true  | true  | WITH x AS (SELECT id FROM mine) SELECT * FROM x
          true  | false | SELECT value FROM json_each('[]')
          true  | false | SELECT name FROM sqlite_schema WHERE name = ''
          true  | false | SELECT a FROM my_search WHERE my_search MATCH 'y'
          false | true  | SELECT * FROM hidden
          false | true  | SELECT count(*) FROM main.HIDDEN
          false | true  | SELECT * FROM mine WHERE id IN (SELECT id FROM hidden)
          false | true  | SELECT * FROM of_hidden
          false | true  | SELECT mine.id FROM mine JOIN hidden USING (a)
          false | true  | SELECT mine.id FROM mine NATURAL JOIN hidden
          false | true  | SELECT * FROM joined
          false | false | WITH helper AS (SELECT * FROM hidden) SELECT * FROM helper
          false | false | SELECT * FROM verdigris_conflicts
          false | true  | SELECT name FROM verdigris_hosts
          false | true  | SELECT count(*) FROM mine JOIN Verdigris_Hosts ON name = a
          true  | true  | SELECT * FROM verdigris_discarded_writes WHERE table_name = 'shown'
          true  | false | SELECT value FROM verdigris_discarded_writes WHERE id > 1 AND table_name = 'mine'
          true  | true  | SELECT * FROM verdigris_discarded_writes WHERE table_name = 'shown' AND cause IN ('drop')
          false | true  | SELECT * FROM verdigris_discarded_writes WHERE table_name IN ('shown', 'hidden')
          false | true  | SELECT * FROM verdigris_discarded_writes
          false | true  | SELECT * FROM verdigris_discarded_writes WHERE table_name = 'hidden'
          false | true  | SELECT * FROM verdigris_discarded_writes WHERE table_name = 'shown' OR id > 1
          false | false | SELECT * FROM verdigris_discarded_writes WHERE table_name = 'shown' AND abs(value) = 1
          false | false | SELECT (SELECT max(value) FROM verdigris_discarded_writes) FROM verdigris_discarded_writes WHERE table_name = 'shown'
          false | false | SELECT b.value FROM verdigris_discarded_writes a, verdigris_discarded_writes b WHERE a.table_name = 'shown'
          false | false | SELECT val FROM crsql_changes
          false | false | SELECT * FROM hidden__vg_clock
          false | false | SELECT * FROM __vg_attic
          false | false | SELECT a FROM hidden_search
          false | false | SELECT * FROM hidden_search_content
          """)
  void everyEntryPointDecidesAlikeOnQuery(boolean isAllowed, boolean canBeLive, String sql)
      throws Exception {
    var results = new LinkedHashMap<String, Integer>();
    for (String path : List.of("/v1/queries", "/v1/queries?timeout=60")) {
      node.status("POST", path, ADMIN, json(sql));
      results.put(path, node.status("POST", path, APP, json(sql)));
    }
    runEverywhere(sql, results);
    if (canBeLive) {
      HttpResponse<InputStream> shared = node.send("POST", "/v1/subscriptions", ADMIN, json(sql));
      try (var _ = shared.body()) {
        String id = shared.headers().firstValue("corro-query-id").orElseThrow();
        results.put("subscribe", node.status("POST", "/v1/subscriptions", APP, json(sql)));
        results.put("resume", node.status("GET", "/v1/subscriptions/" + id, APP, ""));
      }
    }
    assertAll(results, isAllowed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | INSERT INTO my_parent (a) SELECT NULL WHERE false
          true  | INSERT INTO mine (a) SELECT a FROM shown
          true  | UPDATE mine SET a = NULL
          true  | DELETE FROM mine
          true  | INSERT INTO my_search VALUES ('x')
          true  | INSERT INTO my_local SELECT * FROM shown
          false | INSERT INTO shown (a) VALUES (NULL)
          false | UPDATE shown SET a = 1
          false | DELETE FROM shown
          false | DELETE FROM hidden_local
          false | WITH helper AS (SELECT 1) DELETE FROM shown
          false | INSERT INTO my_local SELECT * FROM hidden_local
          false | UPDATE mine SET a = (SELECT a FROM hidden WHERE false)
          false | INSERT INTO my_audited (a) VALUES (1)
          false | UPDATE my_audited SET a = 2
          false | DELETE FROM my_parent
          """)
  void everyEntryPointDecidesAlikeOnWrite(boolean isAllowed, String sql) throws Exception {
    var results = new LinkedHashMap<String, Integer>();
    runEverywhere(sql, results);
    assertAll(results, isAllowed);
  }

  @ParameterizedTest
  @CsvSource({"true, shown", "false, hidden"})
  void everyEntryPointDecidesAlikeOnTable(boolean isAllowed, String table) throws Exception {
    CopyManager copy = app.unwrap(PGConnection.class).getCopyAPI();
    assertAll(
        Map.of(
            "updates", node.status("POST", "/v1/updates/" + table, APP, ""),
            "stats",
                node.status("POST", "/v1/table_stats", APP, "{\"tables\":[\"" + table + "\"]}"),
            "copy",
                postgres(() -> copy.copyOut("COPY " + table + " TO STDOUT", new StringWriter()))),
        isAllowed);
  }

  @Test
  void copyNeedsGrantToWrite() throws Exception {
    CopyManager copy = app.unwrap(PGConnection.class).getCopyAPI();
    assertThat(postgres(() -> copy.copyIn("COPY my_local FROM STDIN", new StringReader("1\ta\n"))))
        .isEqualTo(200);
    assertThat(postgres(() -> copy.copyIn("COPY shown FROM STDIN", new StringReader("1\ta\n"))))
        .isEqualTo(403);
  }

  @Test
  void restrictedUserReadsCatalogs() throws SQLException {
    try (var tables = app.getMetaData().getColumns(null, null, "mine", "a")) {
      assertThat(tables.next()).isTrue();
    }
  }

  @Test
  void grantForTheViewOfHostsAllowsAJoinWithIt() throws Exception {
    node.addUser("proxy", "read", List.of("shown", "verdigris_hosts"), null);
    String sql = "SELECT id FROM shown JOIN verdigris_hosts h ON h.name = a WHERE h.routable";

    assertThat(node.status("POST", "/v1/queries", "proxy", json(sql))).isEqualTo(200);
    assertThat(node.status("POST", "/v1/subscriptions", "proxy", json(sql))).isEqualTo(200);
  }

  @Test
  void postgresClientReadsTheViewOfHostsButDoesNotFindItInTheCatalogs() throws SQLException {
    try (Connection admin = node.logIn(ADMIN, ADMIN);
        var views = admin.getMetaData().getTables(null, null, "%", new String[] {"VIEW"});
        var statement = admin.createStatement();
        var hosts =
            statement.executeQuery("SELECT state FROM verdigris_hosts WHERE routable = 1")) {
      var names = new ArrayList<String>();
      while (views.next()) {
        names.add(views.getString("TABLE_NAME"));
      }

      assertThat(names).contains("of_shown").doesNotContain("verdigris_hosts");
      assertThat(hosts.next()).isTrue();
      assertThat(hosts.getString(1)).isEqualTo("alive");
    }
  }

  @Test
  void restrictedUserCannotDisableForeignKeys() throws Exception {
    assertThat(transact(APP, "PRAGMA foreign_keys = OFF")).isEqualTo(400);
  }

  @Test
  void grantToReadAllTablesCoversChanges() throws Exception {
    node.addUser("auditor", "read", List.of("*"), null);
    assertThat(node.status("POST", "/v1/queries", "auditor", json("SELECT * FROM crsql_changes")))
        .isEqualTo(200);
  }

  @Test
  void grantStaysWithNameWhenTableIsRenamed() throws Exception {
    transact(ADMIN, "CREATE TABLE my_old (id INTEGER PRIMARY KEY)");
    transact(ADMIN, "CREATE VIEW renamed AS SELECT * FROM my_old");
    assertThat(transact(APP, "SELECT * FROM renamed")).isEqualTo(200);
    try (Connection admin = node.logIn(ADMIN, ADMIN)) {
      execute(admin, "ALTER TABLE my_old RENAME TO other");
    }
    assertThat(transact(APP, "SELECT * FROM renamed")).isEqualTo(403);
  }

  @Test
  void revokingGrantEndsStreamsAndPreparedStatements() throws Exception {
    node.addUser("temporary", "read", List.of("shown", "mine"), null);
    String sql = "SELECT a FROM shown";
    try (Connection session = node.logIn("temporary", "temporary");
        PreparedStatement prepared = session.prepareStatement(sql);
        InputStream rows = node.send("POST", "/v1/subscriptions", "temporary", json(sql)).body();
        InputStream lost =
            node.send(
                    "POST",
                    "/v1/subscriptions",
                    "temporary",
                    json("SELECT id FROM verdigris_discarded_writes WHERE table_name = 'shown'"))
                .body();
        InputStream keys = node.send("POST", "/v1/updates/shown", "temporary", "").body();
        InputStream kept = node.send("POST", "/v1/updates/mine", "temporary", "").body()) {
      prepared.execute();
      node.setGrants("temporary", List.of("mine"), List.of());

      assertThat(postgres(prepared::execute)).isEqualTo(403);
      assertThatThrownBy(rows::readAllBytes).isInstanceOf(IOException.class);
      assertThatThrownBy(lost::readAllBytes).isInstanceOf(IOException.class);
      assertThatThrownBy(keys::readAllBytes).isInstanceOf(IOException.class);
      transact(ADMIN, "INSERT INTO mine (a) VALUES (NULL)");
      assertThat(kept.read()).isEqualTo('{');
      transact(ADMIN, "DELETE FROM mine");
    }
  }

  @Test
  void adminCannotReadHashesThroughAnyEntryPoint() throws Exception {
    String sql = "SELECT value FROM __vg_protected";
    try (Connection admin = node.logIn(ADMIN, ADMIN)) {
      assertThatThrownBy(() -> execute(admin, sql)).hasMessageContaining("is protected");
    }
    assertThat(
            List.of(
                transact(ADMIN, sql),
                node.status("POST", "/v1/queries", ADMIN, json(sql)),
                node.status("POST", "/v1/subscriptions", ADMIN, json(sql)),
                node.status("POST", "/v1/updates/__vg_protected", ADMIN, ""),
                node.status("POST", "/v1/table_stats", ADMIN, "{\"tables\":[\"__vg_protected\"]}")))
        .containsOnly(400);
  }

  private static void runEverywhere(String sql, Map<String, Integer> results) throws Exception {
    transact(ADMIN, sql);
    results.put("transaction", transact(APP, sql));
    results.put("postgres", postgres(() -> execute(app, sql)));
    execute(app, "BEGIN");
    execute(app, "DELETE FROM my_local"); // The next statement runs on the writer.
    results.put("postgres transaction", postgres(() -> execute(app, sql)));
    execute(app, "ROLLBACK");
  }

  private static void assertAll(Map<String, Integer> results, boolean isAllowed) {
    assertThat(results.values()).as("%s", results).containsOnly(isAllowed ? 200 : 403);
  }

  private static int transact(String user, String sql) throws Exception {
    return node.status("POST", "/v1/transactions", user, "[" + json(sql) + "]");
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private interface Attempt {
    void run() throws SQLException, IOException;
  }

  /// Returns the HTTP status that corresponds to the result.
  private static int postgres(Attempt attempt) throws SQLException, IOException {
    try {
      attempt.run();
      return 200;
    } catch (SQLException failure) {
      if (!"42501".equals(failure.getSQLState())) {
        throw failure;
      }
      return 403;
    }
  }

  private static String json(String sql) {
    return '"' + sql + '"';
  }
}
