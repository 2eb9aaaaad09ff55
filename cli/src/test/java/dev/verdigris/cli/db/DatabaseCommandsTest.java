package dev.verdigris.cli.db;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.Cli;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the commands that operate on database files without a running node.
class DatabaseCommandsTest {
  private static final String ACTOR = "11111111-1111-4111-8111-111111111111";

  @TempDir private Path directory;
  private final Cli cli = new Cli();

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private static void exec(String file, String sql) {
    try (Connection connection = Connection.open(Path.of(file), OpenMode.READ_WRITE_CREATE)) {
      connection.exec(sql);
    }
  }

  private void createCorrosionDatabase() {
    exec(
        file("old.db"),
        "CREATE TABLE crsql_site_id(site_id BLOB, ordinal INTEGER PRIMARY KEY)"
            + "; INSERT INTO crsql_site_id VALUES (x'"
            + ACTOR.replace("-", "")
            + "', 0); "
            + "CREATE TABLE plain(a); INSERT INTO plain VALUES (1)");
  }

  @Test
  void checkPassesAfterImportAndReportsLaterCorruption() {
    createCorrosionDatabase();
    assertThat(cli.execute("import", "--from", file("old.db"), "--to", file("new.db"))).isZero();
    assertThat(cli.out())
        .contains(
            "Actor " + ACTOR,
            "1 non-replicated tables",
            "Note: the table crsql_db_versions is missing");
    assertThat(cli.execute("db", "check", "--db-path", file("new.db"))).isZero();
    assertThat(cli.out()).contains("Nothing is wrong: 0 rows and 0 clocks in 0 tables");
    exec(file("new.db"), "INSERT INTO __vg_gap VALUES (0, 5, 3)");
    assertThat(cli.execute("db", "check", "--db-path", file("new.db"))).isEqualTo(3);
    assertThat(cli.out())
        .contains(
            "book: site " + ACTOR.replace("-", "") + ": the gap 5..3 is not a valid range",
            "1 finding: 0 rows");
    assertThat(cli.execute("db", "check", "--json", "--db-path", file("new.db"))).isEqualTo(3);
    assertThat(cli.out()).contains("\"clean\": false", "\"part\": \"book\"", "\"table\": null");
  }

  @Test
  void rejectsMissingAndForeignDatabaseFiles() {
    assertThat(cli.execute("db", "check", "--db-path", file("none.db"))).isEqualTo(1);
    assertThat(cli.execute("db", "check", "--db-path", directory.toString())).isEqualTo(1);
    assertThat(cli.execute("import", "--from", file("none.db"), "--to", file("new.db")))
        .isEqualTo(1);
    createCorrosionDatabase();
    assertThat(cli.execute("db", "check", "--db-path", file("old.db"))).isEqualTo(1);
    assertThat(cli.err().lines())
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .endsWith("none.db does not exist; specify a different file with --db-path"),
            line ->
                assertThat(line)
                    .endsWith(
                        directory
                            + " is a directory, not a file; specify a different file with"
                            + " --db-path"),
            line ->
                assertThat(line)
                    .endsWith("none.db does not exist; specify a different file with --from"),
            line -> assertThat(line).endsWith("the file is not a Verdigris database"));
  }

  @Test
  void importDoesNotOverwriteExistingFile() {
    createCorrosionDatabase();
    String from = file("old.db");
    assertThat(cli.execute("import", "--from", from, "--to", from)).isEqualTo(1);
    assertThat(cli.err()).contains("an import never overwrites").hasLineCount(1);
    assertThat(Files.exists(directory.resolve("old.db.importing"))).isFalse();
  }
}
