package dev.verdigris.cli.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.Cli;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `query` and `exec` against an in-process node.
class SqlCommandsTest {
  private static final String ROWS =
      """
      SELECT 9007199254740993 AS whole, 1.0 AS "real", x'00ff' AS "data",
          NULL AS gone, '' AS empty
      """;

  private static Agent agent;
  private static String api;

  private final Cli cli = new Cli();

  @BeforeAll
  static void start(@TempDir Path directory)
      throws IOException, AgentException, InterruptedException {
    Path schema =
        Files.writeString(
            directory.resolve("t.sql"),
            """
            CREATE TABLE notes (id INTEGER NOT NULL PRIMARY KEY, text TEXT, data BLOB);
            CREATE TABLE sums (id INTEGER NOT NULL PRIMARY KEY, total REAL);
            """);
    agent =
        Agent.start(
            Config.parse(
                """
                db.path = "%1$s/t.db"
                db.schema_paths = ["%2$s"]
                api.bind_addr = "127.0.0.1:0"
                gossip.bind_addr = "127.0.0.1:0"
                gossip.plaintext = true
                admin.uds_path = "%1$s/s"
                """
                    .formatted(directory, schema),
                "test",
                Map.of()));
    api = AddressText.of(agent.apiAddresses().getFirst());
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  /// Runs a command that must succeed.
  ///
  /// @return its standard output
  private static String run(String... arguments) {
    var command = new Cli();
    assertThat(command.execute(withApiAddress(arguments))).as(command.err()).isZero();
    assertThat(command.err()).isEmpty();
    return command.out();
  }

  private int runFailing(String... arguments) {
    int code = cli.execute(withApiAddress(arguments));
    assertThat(cli.out()).isEmpty();
    return code;
  }

  private static String[] withApiAddress(String... arguments) {
    var all = new ArrayList<>(List.of(arguments));
    all.add(1, "--api-addr=" + api);
    return all.toArray(String[]::new);
  }

  @Test
  void execWarnsThatANewTableDoesNotReplicate() {
    String sql = "CREATE TABLE scratch (id INTEGER PRIMARY KEY); DROP TABLE scratch";

    assertThat(cli.execute(withApiAddress("exec", sql))).isZero();

    assertThat(cli.err())
        .contains("table scratch and its rows exist only on this node")
        .contains("db.schema_paths", "verdigris reload");
  }

  @Test
  void execLoadsUnmodifiedSqliteDump(@TempDir Path directory) throws IOException {
    Path dump =
        Files.writeString(
            directory.resolve("dump.sql"),
            """
            PRAGMA foreign_keys=OFF;
            BEGIN TRANSACTION;
            CREATE TABLE child(id INTEGER PRIMARY KEY AUTOINCREMENT, p REFERENCES parent(id));
            INSERT INTO child VALUES(1,7);
            CREATE TABLE parent(id INTEGER PRIMARY KEY);
            INSERT INTO parent VALUES(7);
            DELETE FROM sqlite_sequence;
            INSERT INTO sqlite_sequence VALUES('child',1);
            COMMIT;
            """);
    assertThat(cli.execute(withApiAddress("exec", "--file", dump.toString())))
        .as(cli.err())
        .isZero();
    assertThat(run("query", "SELECT p FROM child JOIN parent ON parent.id = p")).isEqualTo("7\n");
  }

  @Test
  void formatsPreserveNullsAndLargeIntegers() {
    assertThat(run("query", ROWS)).isEqualTo("9007199254740993|1|x'00ff'||\n");
    assertThat(run("query", "--format", "csv", "--header", ROWS))
        .isEqualTo("whole,real,data,gone,empty\r\n9007199254740993,1,x'00ff',,\"\"\r\n");
    assertThat(run("query", "--format", "ndjson", ROWS))
        .isEqualTo(
            "{\"whole\":"
                + "9007199254740993,\"real\":1.0,\"data\":[0,255],\"gone\":null,\"empty\":\"\"}\n");
    assertThat(run("query", "--format=json", "VALUES (1), ('a\n')"))
        .isEqualTo("[\n{\"column1\":1},\n{\"column1\":\"a\\n\"}\n]\n");
    assertThat(run("query", "--format=json", "SELECT 1 WHERE 0")).isEqualTo("[]\n");
    assertThat(run("query", "--format", "table", ROWS))
        .isEqualTo(
            """
            whole             real  data     gone  empty
            ----------------  ----  -------  ----  -----
            9007199254740993  1     x'00ff'  NULL \s
            """);
  }

  @Test
  void execRunsStatementsInOneTransaction(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("a.sql"),
            """
            BEGIN TRANSACTION; -- one; and all
            INSERT INTO notes (id, text) VALUES (1, 'a;b');
            INSERT INTO notes (id, text) SELECT id + 1, text FROM notes WHERE id = 1;
            UPDATE notes SET text = 'c' WHERE id IN (1, 2);
            COMMIT;
            """);
    assertThat(run("exec", "--file", file.toString()))
        .isEqualTo(
            """
             INFO verdigris: Rows affected: 1
             INFO verdigris: Rows affected: 1
             INFO verdigris: Rows affected: 2
            """);
    assertThat(
            runFailing("exec", "DELETE FROM notes WHERE id = 1; INSERT INTO notes (id) VALUES (2)"))
        .isEqualTo(1);
    assertThat(cli.err()).contains("UNIQUE");
    assertThat(run("query", "SELECT id FROM notes WHERE id < 3 ORDER BY id; SELECT 'more'"))
        .as("nothing was deleted")
        .isEqualTo("1\n2\nmore\n");
  }

  @Test
  void execPrintsReturnedRowsInsteadOfRowCount() {
    String sql =
        "INSERT INTO notes (id, text) VALUES (200, 'a'), (201, NULL)"
            + " ON CONFLICT DO UPDATE SET data = x'00' RETURNING id, text";
    assertThat(run("exec", sql)).isEqualTo("200|a\n201|\n");
    assertThat(run("exec", "--header", sql + "; UPDATE notes SET data = NULL WHERE id = 200"))
        .isEqualTo("id|text\n200|a\n201|\n INFO verdigris: Rows affected: 1\n");
    assertThat(run("exec", "--format", "json", sql))
        .isEqualTo("[\n{\"id\":200,\"text\":\"a\"},\n{\"id\":201,\"text\":null}\n]\n");
    assertThat(run("exec", "DELETE FROM notes WHERE id = 0 RETURNING id")).isEmpty();
  }

  @Test
  void machineReadableFormatSendsStatusToStandardError() {
    assertThat(
            cli.execute(
                withApiAddress(
                    "exec",
                    "--format=ndjson",
                    "--timer",
                    "DELETE FROM notes WHERE id = 0; DELETE FROM notes WHERE id = 0 RETURNING id;"
                        + " INSERT INTO notes (id) VALUES (300) RETURNING id")))
        .as(cli.err())
        .isZero();
    assertThat(cli.out()).isEqualTo("{\"id\":300}\n");
    assertThat(cli.err()).startsWith(" INFO verdigris: Rows affected: 0\nRun Time: real ");
  }

  @Test
  void bindsTypedAndNamedParameters() {
    assertThat(
            run(
                "exec",
                "--param",
                "5",
                "--param-json",
                "5",
                "--param-blob",
                "00FF",
                "--param-json=null",
                """
                INSERT INTO notes VALUES (100, typeof(?) || typeof(?), ?);
                INSERT INTO notes VALUES (101, ?, NULL)\
                """))
        .hasLineCount(2);
    assertThat(
            run(
                "query",
                "--named",
                "who=a=b",
                "--named-json",
                ":id=100",
                "SELECT text, data, :who FROM notes WHERE id IN (:id, :id + 1) ORDER BY id"))
        .isEqualTo("textinteger|x'00ff'|a=b\n||a=b\n");
    assertThat(
            run(
                "query",
                "--param-json",
                "{\"a\": [1.50]}",
                "--param-json",
                "[0, 255]",
                "--param-json",
                "1.0",
                "--param-json",
                "-9e999",
                "SELECT ?, ?, typeof(?), ? < 0"))
        .isEqualTo("{\"a\":[1.50]}|x'00ff'|real|1\n");
  }

  @Test
  void rejectsInvalidParameterValues() {
    assertThat(runFailing("query", "--param-json", "abc", "SELECT ?")).isEqualTo(2);
    assertThat(runFailing("query", "--param-json", "9223372036854775808", "SELECT ?")).isEqualTo(2);
    assertThat(runFailing("query", "--param-json", "1e400", "SELECT ?")).isEqualTo(2);
    assertThat(runFailing("query", "--param-blob", "0", "SELECT ?")).isEqualTo(2);
    assertThat(runFailing("query", "--named", "a=1", "SELECT :a, :b")).isEqualTo(2);
    assertThat(runFailing("query", "--named", "a=1", "--named", "c=1", "SELECT :a")).isEqualTo(2);
    assertThat(runFailing("exec", "--param", "1", "SELECT ?; SELECT ?")).isEqualTo(2);
    assertThat(cli.err())
        .contains(
            "'abc' is not a JSON value",
            "out of range for a 64-bit INTEGER",
            "'0' is not a BLOB",
            "there is no value for :b",
            "the SQL has no parameter :c",
            "too few parameter values: the SQL needs more than the 1 given")
        .doesNotContain("java");
  }

  @Test
  void rejectsConflictingOptionsAndMissingSql(@TempDir Path directory) throws IOException {
    assertThat(runFailing("query", "--format", "csv", "SELECT 1; SELECT 2")).isEqualTo(2);
    assertThat(runFailing("query", "--format", "xml", "SELECT 1")).isEqualTo(2);
    assertThat(runFailing("query", "--file", "a.sql", "SELECT 1")).isEqualTo(2);
    assertThat(runFailing("query", "--file", directory.resolve("none").toString())).isEqualTo(1);
    assertThat(runFailing("query", " -- nothing\n;")).isEqualTo(1);
    assertThat(cli.err())
        .contains(
            "the csv format supports only one result; run the statements separately",
            "'xml'",
            "not both",
            "none",
            "the SQL is empty")
        .doesNotContain("java");
  }

  @Test
  void reportsExceededTimeout() {
    assertThat(
            runFailing(
                "query",
                "--timeout",
                "1",
                "WITH RECURSIVE n(x) AS"
                    + " (SELECT 1 UNION ALL SELECT x + 1 FROM n) SELECT count(*) FROM n"))
        .isEqualTo(1);
    assertThat(cli.err()).contains("exceeded the --timeout of 1 s");
  }

  @Test
  void suggestsExecForWritesAndQueryForReads() {
    assertThat(runFailing("query", "DELETE FROM notes")).isEqualTo(1);
    assertThat(cli.err()).contains("verdigris exec");
    assertThat(runFailing("exec", "SELECT 1")).isEqualTo(1);
    assertThat(cli.err()).contains("did you mean to call query?");
  }

  @Test
  void execReadsSeveralStatementsFromPipe() {
    String sql = "INSERT INTO sums VALUES (1, ?);\r\nINSERT INTO sums VALUES (2, ?);\r\n";
    assertThat(
            cli.executeWithInput(
                sql.getBytes(StandardCharsets.UTF_8),
                withApiAddress("exec", "--param-json", "0.5", "--param-json", "1e3")))
        .as(cli.err())
        .isZero();
    assertThat(run("query", "SELECT total FROM sums ORDER BY id")).isEqualTo("0.5\n1000\n");
  }
}
