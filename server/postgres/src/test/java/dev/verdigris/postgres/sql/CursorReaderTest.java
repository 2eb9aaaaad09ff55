package dev.verdigris.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.CloseCursor;
import dev.verdigris.postgres.sql.command.PostgresCommand.CopyIn;
import dev.verdigris.postgres.sql.command.PostgresCommand.CopyOut;
import dev.verdigris.postgres.sql.command.PostgresCommand.Declare;
import dev.verdigris.postgres.sql.command.PostgresCommand.Execute;
import dev.verdigris.postgres.sql.command.PostgresCommand.Fetch;
import dev.verdigris.postgres.sql.command.PostgresCommand.Prepare;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.Unsupported;
import dev.verdigris.postgres.sql.schema.Schema;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CursorReaderTest {
  private static PostgresCommand read(String sql) {
    return PostgresSql.read(sql, Translations.SCHEMA).getFirst();
  }

  private static void assertCopyIn(String sql, String target, Map<String, String> options) {
    var copy = (CopyIn) read(sql);
    assertThat(copy.table() + copy.columns()).isEqualTo(target);
    assertThat(copy.options()).isEqualTo(options);
  }

  private static void assertCopyOut(String sql, String query, Map<String, String> options) {
    var copy = (CopyOut) read(sql);
    assertThat(copy.query().sql()).isEqualTo(query);
    assertThat(copy.options()).isEqualTo(options);
  }

  @Test
  void parsesPrepareAndExecute() {
    var prepare = (Prepare) read("PREPARE Find (int, text[]) AS SELECT 1 WHERE $1 = 2");
    assertThat(prepare.name()).isEqualTo("find");
    assertThat(prepare.types()).containsExactly("int", "text[]");
    assertThat(((Run) prepare.statement()).sql()).isEqualTo("SELECT 1 WHERE ?1 = 2");
    assertThat(read("EXECUTE find")).isEqualTo(new Execute("find", null));
    var execute = (Execute) read("EXECUTE find (1, 'a'::text)");
    assertThat(Objects.requireNonNull(execute.arguments()).sql()).isEqualTo("VALUES (1, 'a')");
  }

  @Test
  void supportsOnlyForwardCursors() {
    var declare = (Declare) read("DECLARE \"C\" NO SCROLL CURSOR WITH HOLD FOR SELECT 1");
    assertThat(declare.name()).isEqualTo("C");
    assertThat(declare.hold()).isTrue();
    assertThat(declare.query().sql()).isEqualTo("SELECT 1");
    assertThat(read("FETCH c")).isEqualTo(new Fetch("c", 1, false));
    assertThat(read("FETCH 10 FROM c")).isEqualTo(new Fetch("c", 10, false));
    assertThat(read("FETCH FORWARD ALL IN c")).isEqualTo(new Fetch("c", Long.MAX_VALUE, false));
    assertThat(read("MOVE NEXT FROM c")).isEqualTo(new Fetch("c", 1, true));
    assertThat(read("FETCH PRIOR FROM c")).isInstanceOf(Unsupported.class);
    assertThat(read("FETCH -1 FROM c")).isInstanceOf(Unsupported.class);
    assertThat(read("CLOSE ALL")).isEqualTo(new CloseCursor(null));
  }

  @Test
  void continuesAfterUnsupportedStatement() {
    List<PostgresCommand> read = PostgresSql.read("FETCH PRIOR FROM c; CLOSE c", Schema.EMPTY);
    assertThat(read.getLast()).isEqualTo(new CloseCursor("c"));
  }

  @Test
  void parsesCurrentAndLegacyCopyOptions() {
    assertCopyIn("COPY public.users (id, \"Name\") FROM STDIN", "users[id, Name]", Map.of());
    assertCopyIn(
        "COPY users FROM stdin WITH (FORMAT csv, HEADER, DELIMITER ';', NULL 'x',"
            + " FORCE_NOT_NULL (a, \"B\"))",
        "users[]",
        Map.of(
            "format",
            "csv",
            "header",
            "",
            "delimiter",
            ";",
            "null",
            "x",
            "force_not_null",
            "a,\"B\""));
    assertCopyIn("COPY users FROM STDIN BINARY", "users[]", Map.of("format", "binary"));
    assertCopyOut(
        "COPY users TO STDOUT CSV HEADER DELIMITER AS ',' FORCE QUOTE *",
        "SELECT * FROM users",
        Map.of("format", "csv", "header", "", "delimiter", ",", "force_quote", "*"));
    assertCopyOut(
        "COPY (SELECT id::text FROM users) TO STDOUT (FORMAT binary)",
        "SELECT CAST(id AS TEXT) FROM users",
        Map.of("format", "binary"));
    assertCopyOut("COPY users (id) TO STDOUT", "SELECT id FROM users", Map.of());
  }
}
