package dev.verdigris.cli.prompt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.InProcessNode;
import dev.verdigris.cli.sql.Format;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EntryExecutorTest {
  private static InProcessNode node;

  private EntryExecutor executor;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node =
        new InProcessNode(
            directory,
            """
            CREATE TABLE apps (id INTEGER NOT NULL PRIMARY KEY, port INTEGER);
            CREATE INDEX by_port ON apps (port);
            CREATE TABLE hosts (name TEXT NOT NULL PRIMARY KEY);
            """);
  }

  @BeforeEach
  void createExecutor() {
    executor = new EntryExecutor(node.client(), new SchemaNames(node.client()), null, Format.CSV);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private String execute(String entry) {
    var text = new StringWriter();
    executor.execute(entry, new PrintWriter(text));
    return text.toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {".schema apps", ".schema APPS;", ".sch \"apps\""})
  void schemaOfATableHasItsDefinitionAndThenItsIndexes(String entry) {
    assertThat(execute(entry))
        .containsSubsequence("CREATE TABLE", "apps", ";", "CREATE INDEX", "by_port", ";")
        .doesNotContain("hosts");
  }

  @Test
  void wholeSchemaOmitsInternalObjects() {
    assertThat(execute(".schema")).contains("apps", "hosts").doesNotContain("apps__vg", "TRIGGER");
  }

  @Test
  void newTableCausesANoteThatItDoesNotReplicate() {
    assertThat(execute("CREATE TABLE scratch (id INTEGER PRIMARY KEY); DROP TABLE scratch;"))
        .startsWith("Note: table scratch and its rows exist only on this node")
        .contains("db.schema_paths", "verdigris reload");
  }

  @Test
  void helpListsEveryCommand() {
    assertThat(execute("help")).contains(".tables", ".schema", ".format", ".help", ".quit");
  }

  @Test
  void unknownFormatKeepsTheCurrentOne() {
    assertThat(execute(".format xml")).startsWith("Unknown format.");
    assertThat(execute("SELECT 1 AS a, 2 AS b;")).contains("1,2");
  }

  /// After Ctrl-C, the prompt warns that a write may still commit.
  @ParameterizedTest
  @CsvSource({
    "SELECT 1; DELETE FROM apps;, true",
    "BEGIN; DELETE FROM apps; COMMIT;, true",
    "BEGIN; DELETE FROM apps; ROLLBACK;, false",
    "SELECT 'DELETE';, false",
    ".tables, false"
  })
  void entryHasWritesOnlyIfItCanCommitOne(String entry, boolean hasWrites) {
    assertThat(EntryExecutor.hasWrites(entry)).isEqualTo(hasWrites);
  }
}
