package dev.verdigris.cli.prompt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.sql.Format;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jline.reader.Candidate;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Parser.ParseContext;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the interactive prompt with a simulated terminal and an in-process node.
class PromptTest {
  private static Agent agent;
  private static VerdigrisClient api;

  @BeforeAll
  static void start(@TempDir Path directory)
      throws IOException, AgentException, InterruptedException {
    Path schema =
        Files.writeString(
            directory.resolve("t.sql"),
            """
            CREATE TABLE apps (id INTEGER NOT NULL PRIMARY KEY, name TEXT, "open ports" TEXT);
            CREATE TABLE hosts (address TEXT NOT NULL PRIMARY KEY);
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
    api =
        new VerdigrisClient(
            URI.create("http://127.0.0.1:" + agent.apiAddresses().getFirst().getPort()), null);
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  private static Terminal terminal(String typed, ByteArrayOutputStream output) throws IOException {
    return new DumbTerminal(
        "test",
        "dumb",
        new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
        output,
        StandardCharsets.UTF_8);
  }

  /// Feeds `typed` to the prompt.
  ///
  /// @return the terminal output
  private static String type(String typed, @Nullable Path history) throws IOException {
    var output = new ByteArrayOutputStream();
    try (Terminal terminal = terminal(typed, output)) {
      new Prompt(api, null, Format.TABLE).run(terminal, history);
    }
    return output.toString(StandardCharsets.UTF_8).replace("\r", "");
  }

  @Test
  void executesEntriesInOrderAndContinuesAfterErrors(@TempDir Path state) throws IOException {
    Path history =
        Objects.requireNonNull(HistoryFile.locate(Map.of("XDG_STATE_HOME", state.toString())));
    String output =
        type(
            """
            INSERT INTO apps (id, name)
            VALUES (1, 'a;b!'), (2, NULL);
            UPDATE apps SET name = 'c' WHERE id = 3 RETURNING 'unused';
            INSERT INTO hosts VALUES ('here') RETURNING address AS host;
            selct 1;
            BEGIN; DELETE FROM apps;
            ROLLBACK;
            SELECT name
            FROM apps ORDER BY id;
            .tables
            .nonsense
            .format csv
            SELECT 1 AS one;
            exit
            SELECT 'too late';
            """,
            history);
    assertThat(output)
        .contains(
            api.node().getAuthority() + "> ",
            "2 rows changed in ",
            "'unused'\n--------\n0 rows changed in ",
            "host\n----\nhere\n1 row changed in ",
            "Error: near \"selct\": syntax error\n",
            "Nothing was changed.\n",
            "name\n----\na;b!\nNULL\n2 rows in ",
            "apps\nhosts\n",
            "Unknown command .nonsense",
            "one\n1\n")
        .doesNotContain("too late");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
        .isEqualTo("rw-------");
    assertThat(Files.readString(history)).contains("INSERT INTO apps");
  }

  @Test
  void quitExitsInMiddleOfUnfinishedStatement() throws IOException {
    String output = type("SELECT 6 * 7 AS product;\nclear\n.quit\n;\nSELECT 'too late';\n", null);
    assertThat(output)
        .contains("product\n-------\n42\n1 row in ")
        .doesNotContain("too late", "Error");
  }

  @Test
  void failsAtStartupWhenNodeIsUnreachable() {
    var unreachable = new VerdigrisClient(URI.create("http://127.0.0.1:1"), null);
    assertThatThrownBy(() -> new Prompt(unreachable, null, Format.TABLE).run(Map.of()))
        .isInstanceOf(ClientException.class)
        .hasMessageContaining("127.0.0.1:1");
  }

  @Test
  void completesTablesColumnsAndKeywordsByContext() throws IOException {
    assertThat(completions("SELECT * FROM ")).containsExactly("apps", "hosts");
    assertThat(completions("SELECT a.| FROM apps a"))
        .containsExactly("id", "name", "\"open ports\"");
    assertThat(completions("SELECT \"op| FROM apps")).containsExactly("\"open ports\"");
    assertThat(completions("SELECT * FROM hosts WHERE add")).containsExactly("address", "add");
    assertThat(completions("SELECT addr"))
        .as("the statement mentions no table yet")
        .containsExactly("address");
    assertThat(completions("SEL")).containsExactly("SELECT");
    assertThat(completions("sel")).containsExactly("select");
    assertThat(completions("SELECT 'sel")).isEmpty();
    assertThat(completions(".f")).containsExactly("format");
    assertThat(completions(".format ")).contains("ndjson");
  }

  /// @param typed the input, with `|` at the cursor position; without one, the cursor is at the end
  private static List<String> completions(String typed) throws IOException {
    int cursor = typed.contains("|") ? typed.indexOf('|') : typed.length();
    var found = new ArrayList<Candidate>();
    try (Terminal terminal = terminal("", new ByteArrayOutputStream())) {
      LineReader reader = LineReaderBuilder.builder().terminal(terminal).build();
      new Completion(new SchemaNames(api))
          .complete(
              reader, Entry.parse(typed.replace("|", ""), cursor, ParseContext.COMPLETE), found);
    }
    return found.stream().map(Candidate::value).toList();
  }
}
