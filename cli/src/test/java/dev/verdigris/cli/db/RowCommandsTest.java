package dev.verdigris.cli.db;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.Statement;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests `db blame` and `db recover` against one running node. Each test has its own tables.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RowCommandsTest {
  private Path directory = Path.of("");
  private Agent agent;
  private Cli cli = new Cli();

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    Files.writeString(
        directory.resolve("config.toml"),
        """
        db.path = "%1$s/data/state.db"
        api.bind_addr = "127.0.0.1:0"
        gossip.bind_addr = "127.0.0.1:0"
        gossip.plaintext = true
        admin.uds_path = "%1$s/admin.sock"
        """
            .formatted(directory));
    agent = Agent.start(Config.load(directory.resolve("config.toml"), Map.of()));
  }

  @AfterAll
  void stop() {
    agent.close();
  }

  private int verdigris(String... arguments) {
    cli = new Cli();
    return cli.execute(
        Stream.concat(
                Stream.of("--config", directory.resolve("config.toml").toString()),
                Stream.of(arguments))
            .toArray(String[]::new));
  }

  private String succeed(String... arguments) {
    assertThat(verdigris(arguments)).as(() -> cli.err()).isZero();
    return cli.out();
  }

  private String fail(String... arguments) {
    assertThat(verdigris(arguments)).isEqualTo(1);
    return cli.err();
  }

  private void exec(String... statements) {
    Target.client(agent.apiAddresses().getFirst(), null)
        .transact(Stream.of(statements).map(Statement::of).toList(), null);
  }

  private String rows(String query) {
    return succeed("--api-addr", AddressText.of(agent.apiAddresses().getFirst()), "query", query)
        .strip()
        .replace('\n', ' ');
  }

  private String backUp(String name) {
    String file = directory.resolve(name + ".db").toString();
    succeed("backup", file);
    return file;
  }

  private long lastVersion() {
    return Long.parseLong(rows("SELECT crsql_db_version()"));
  }

  @Test
  void blameShowsTheWriterOfEachCell() {
    exec(
        "CREATE TABLE host (zone TEXT, n INT, name TEXT, port INT, PRIMARY KEY (zone, n))",
        "INSERT INTO host VALUES ('007', 1, 'a', 80)");
    long inserted = lastVersion();
    exec("ALTER TABLE host ADD note TEXT DEFAULT 'none'");
    exec("UPDATE host SET port = 81");

    List<String> lines =
        succeed("db", "blame", "HOST", "007", "1")
            .lines()
            .map(line -> line.replaceAll(" +", " "))
            .toList();
    assertThat(lines.get(1))
        .matches(
            "name 'a' 20\\S+Z " + inserted + " " + agent.actor().toUuidString() + " this node");
    assertThat(lines.get(2)).matches("port 81 20\\S+Z " + lastVersion() + " .*");
    assertThat(lines.getLast()).isEqualTo("note 'none' never written");
    assertThat(succeed("db", "blame", "--json", "host", "007", "1"))
        .contains("\"column_version\": 2", "\"written_by\": null", "\"deleted_by\": null");

    exec("DELETE FROM host");
    assertThat(succeed("db", "blame", "host", "007", "1"))
        .containsPattern("\\(deleted\\) +\\S+ +" + lastVersion() + " ");
  }

  @Test
  void blameOfMissingRowNamesTheHiddenKey() {
    exec("CREATE TABLE keyless (i INT, vg_row_id INTEGER PRIMARY KEY)");
    assertThat(fail("db", "blame", "keyless", "1")).contains("specify the row's vg_row_id");
  }

  @Test
  void blameAcceptsBlobKeysAndExplainsWrongArguments() {
    exec("CREATE TABLE token (id BLOB PRIMARY KEY)", "INSERT INTO token VALUES (x'0a1b')");
    assertThat(succeed("db", "blame", "token", "x'0A1B'")).contains("x'0a1b'", "this node");
    assertThat(fail("db", "blame", "token", "1"))
        .contains("has no row with key 1")
        .doesNotContain("vg_row_id");
    assertThat(fail("db", "blame", "token", "1", "2"))
        .contains("the primary key of table 'token' is (id)");
    assertThat(fail("db", "blame", "tokens", "1")).contains("no replicated table 'tokens'");
  }

  @Test
  void recoverUndoesDeleteAndUpdateInOneVersion() {
    exec(
        "CREATE TABLE item (id INTEGER PRIMARY KEY, price INT, rank INT UNIQUE)",
        "INSERT INTO item SELECT value, 10, value FROM generate_series(1, 5)");
    String backup = backUp("item");
    exec(
        "DELETE FROM item WHERE id = 5",
        "UPDATE item SET rank = rank - 1, price = 0 WHERE id < 4",
        "INSERT INTO item VALUES (9, 9, 9)");
    String damaged = rows("SELECT * FROM item");
    long version = lastVersion();

    assertThat(succeed("db", "recover", "--from", backup, "--table", "item", "--dry-run"))
        .contains(
            "in the backup: 5", "would be inserted: 1", "would be updated: 3", "unchanged: 1");
    assertThat(rows("SELECT * FROM item")).isEqualTo(damaged);
    assertThat(lastVersion()).isEqualTo(version);

    assertThat(
            succeed(
                "db",
                "recover",
                "--from",
                backup,
                "--table",
                "item",
                "--where",
                "id = 5 -- deleted",
                "--json"))
        .contains("\"selected\": 1", "\"inserted\": 1");
    succeed("db", "recover", "--from", backup, "--table", "item");
    assertThat(rows("SELECT * FROM item")).isEqualTo("1|10|1 2|10|2 3|10|3 4|10|4 5|10|5 9|9|9");
    assertThat(succeed("db", "recover", "--from", backup, "--table", "item"))
        .contains("unchanged: 5");
    assertThat(lastVersion()).isEqualTo(version + 2);
    assertThat(directory.resolve("data/state.db.recovering")).doesNotExist();
  }

  @Test
  void recoverFollowsSchemaChangesAndFillsARecreatedTable() {
    exec(
        "CREATE TABLE note (id TEXT COLLATE NOCASE PRIMARY KEY, body TEXT, old INT)",
        "INSERT INTO note VALUES ('Ab', 'text', 1)");
    String backup = backUp("note");
    exec(
        "DELETE FROM note",
        "ALTER TABLE note RENAME body TO content",
        "ALTER TABLE note DROP old",
        "ALTER TABLE note ADD n INT DEFAULT 3",
        "ALTER TABLE note RENAME TO memo");
    assertThat(succeed("db", "recover", "--from", backup, "--table", "memo"))
        .contains("no longer has these columns: old", "their defaults: n");
    assertThat(rows("SELECT * FROM memo")).isEqualTo("Ab|text|3");

    exec("DROP TABLE memo", "CREATE TABLE note (id TEXT COLLATE NOCASE PRIMARY KEY, body TEXT)");
    succeed("db", "recover", "--from", backup, "--table", "note");
    assertThat(rows("SELECT * FROM note")).isEqualTo("Ab|text");
  }

  @Test
  void recoverChangesNothingIfAnyRowViolatesAConstraint() {
    exec(
        "CREATE TABLE staff (id INTEGER PRIMARY KEY, boss INTEGER REFERENCES staff, email TEXT"
            + " UNIQUE ON CONFLICT REPLACE)",
        "INSERT INTO staff VALUES (3, NULL, 'c'), (2, 3, 'b'), (1, 2, 'a')");
    String backup = backUp("staff");
    exec("DELETE FROM staff", "INSERT INTO staff VALUES (4, NULL, 'c')");
    assertThat(fail("db", "recover", "--from", backup, "--table", "staff"))
        .contains("key [3]", "UNIQUE constraint failed", "No row was changed");
    assertThat(
            fail(
                "db",
                "recover",
                "--from",
                backup,
                "--table",
                "staff",
                "--where",
                "id < 3",
                "--dry-run"))
        .contains("key [2]", "references a missing row of table 'staff'");
    assertThat(rows("SELECT id FROM staff")).isEqualTo("4");

    exec("DELETE FROM staff");
    succeed("db", "recover", "--from", backup, "--table", "staff");
    assertThat(rows("SELECT id FROM staff ORDER BY id")).isEqualTo("1 2 3");
  }

  @Test
  void recoverAcceptsACorrosionBackup() {
    Path backup = directory.resolve("corrosion.db");
    String table = "CREATE TABLE theirs (id INTEGER NOT NULL PRIMARY KEY, x TEXT)";
    try (Connection connection = Connection.open(backup, OpenMode.READ_WRITE_CREATE)) {
      connection.exec(
          "CREATE TABLE crsql_site_id(site_id BLOB, ordinal INTEGER PRIMARY KEY); "
              + table
              + "; INSERT INTO theirs VALUES (5, 'five'); CREATE TABLE"
              + " theirs__crsql_pks(__crsql_key INTEGER PRIMARY KEY, id); INSERT INTO"
              + " theirs__crsql_pks VALUES (1, 5); CREATE TABLE theirs__crsql_clock(key, col_name,"
              + " col_version, db_version, site_id, seq, ts, PRIMARY KEY (key, col_name)); INSERT"
              + " INTO crsql_site_id VALUES (randomblob(16), 1); INSERT INTO theirs__crsql_clock"
              + " VALUES (1, 'x', 1, 1, 1, 0, '0')");
    }
    exec(table);
    succeed("db", "recover", "--from", backup.toString(), "--table", "theirs");
    assertThat(rows("SELECT * FROM theirs")).isEqualTo("5|five");
  }

  @Test
  void recoverRejectsBadInput() throws IOException {
    exec("CREATE TABLE log (id INTEGER PRIMARY KEY)", "INSERT INTO log VALUES (1)");
    String backup = backUp("log");
    exec("DELETE FROM log", "CREATE TABLE later (id INTEGER PRIMARY KEY)");
    for (String where :
        List.of(
            "", "id =", "\"idd\" <> ''", "id = ?", "1) UNION SELECT (2", "1; DELETE FROM log")) {
      assertThat(fail("db", "recover", "--from", backup, "--table", "log", "--where", where))
          .contains("is invalid");
    }
    assertThat(fail("db", "recover", "--from", backup, "--table", "later"))
        .contains("the backup has no table 'later'");
    byte[] bytes = Files.readAllBytes(Path.of(backup));
    Path truncated =
        Files.write(directory.resolve("truncated.db"), Arrays.copyOf(bytes, bytes.length / 2));
    for (String file :
        List.of("config.toml", "missing.db", "data", "data/state.db", truncated.toString())) {
      assertThat(
              fail("db", "recover", "--from", directory.resolve(file).toString(), "--table", "log"))
          .contains(file)
          .hasLineCount(1);
    }
    assertThat(rows("SELECT count(*) FROM log")).isEqualTo("0");
  }
}
