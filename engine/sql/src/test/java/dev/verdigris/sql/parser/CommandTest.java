package dev.verdigris.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sql.Bytecode;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandTest {
  static List<String> commands() {
    return Bytecode.statements("commands.txt");
  }

  static List<String> definitions() {
    return Bytecode.statements("definitions.txt");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void printedStatementCompilesToSameBytecode(String sql) {
    try (Connection connection = Bytecode.openWithTables()) {
      connection.exec("ATTACH ':memory:' AS attached");
      String printed = Sql.parse(sql).sql();
      assertThat(Bytecode.of(connection, printed))
          .as(printed)
          .isEqualTo(Bytecode.of(connection, sql));
    }
  }

  @ParameterizedTest
  @MethodSource("definitions")
  void printedDefinitionCreatesSameSchema(String sql) {
    String printed = Sql.parse(sql).sql();
    assertThat(schemaAfter(printed)).as(printed).isEqualTo(schemaAfter(sql));
    assertThat(Sql.parse(printed).sql()).isEqualTo(printed);
  }

  /// Describes the schema by its pragmas and by the bytecode of writes to each table. The bytecode
  /// covers checks, defaults, generated columns and triggers.
  private static List<String> schemaAfter(String sql) {
    try (Connection connection = Bytecode.openWithTables()) {
      connection.exec(sql);
      var lines = new ArrayList<String>();
      List<String> tables =
          rows(
              connection,
              "SELECT quote(schema), quote(name), type, ncol,"
                  + " wr, strict FROM pragma_table_list WHERE schema <> 'temp' OR type <> 'table'"
                  + " OR name = 't' ORDER BY 1, 2");
      lines.addAll(tables);
      lines.addAll(
          rows(
              connection,
              "SELECT type, name, tbl_name FROM main.sqlite_schema"
                  + " UNION ALL SELECT type, name, tbl_name FROM temp.sqlite_schema"));
      for (String table :
          rows(
              connection,
              "SELECT name FROM pragma_table_list"
                  + " WHERE type IN ('table', 'view') AND name NOT LIKE 'sqlite_%'")) {
        String name = "'" + table.strip().replace("'", "''") + "'";
        lines.addAll(columns(connection, name));
        lines.addAll(rows(connection, "SELECT * FROM pragma_foreign_key_list(" + name + ")"));
        lines.addAll(
            rows(
                connection,
                "SELECT * FROM pragma_index_list("
                    + name
                    + ") i,"
                    + " pragma_index_xinfo(i.name)"));
        for (String write :
            List.of("INSERT INTO %s DEFAULT VALUES", "DELETE FROM %s", "UPDATE %s SET rowid = 1")) {
          lines.addAll(
              program(
                  connection, write.formatted("\"" + table.strip().replace("\"", "\"\"") + "\"")));
        }
      }
      return lines;
    }
  }

  /// Describes the columns. Defaults are normalized by the printer, because SQLite stores their
  /// original text.
  private static List<String> columns(Connection connection, String table) {
    var lines = new ArrayList<String>();
    try (Statement rows =
        connection.prepare(
            "SELECT cid, name, type, \"notnull\", pk, hidden,"
                + " dflt_value FROM pragma_table_xinfo("
                + table
                + ")")) {
      while (rows.step()) {
        String value = rows.columnText(6);
        lines.add(
            rows.columnText(0)
                + " "
                + rows.columnText(1)
                + " "
                + rows.columnText(2)
                + " "
                + rows.columnText(3)
                + " "
                + rows.columnText(4)
                + " "
                + rows.columnText(5)
                + " "
                + (value == null ? null : Sql.parseExpression(value).sql()));
      }
    }
    return lines;
  }

  private static List<String> program(Connection connection, String sql) {
    try {
      return Bytecode.of(connection, sql);
    } catch (SqliteException rejected) {
      return List.of(rejected.message());
    }
  }

  private static List<String> rows(Connection connection, String sql) {
    var lines = new ArrayList<String>();
    try (Statement rows = connection.prepare(sql)) {
      while (rows.step()) {
        var line = new StringBuilder();
        for (int i = 0; i < rows.columnCount(); i++) {
          line.append(rows.columnText(i)).append(' ');
        }
        lines.add(line.toString());
      }
    }
    return lines;
  }

  /// Returns each statement with its offset, up to and including the first error.
  private static List<String> read(String script) {
    var statements = new ArrayList<String>();
    var rest = new Script(script);
    while (rest.hasNext()) {
      int start = rest.offset();
      try {
        statements.add(start + " " + rest.next().sql());
      } catch (MalformedSqlException e) {
        statements.add(start + " " + e.getMessage());
        return statements;
      }
    }
    return statements;
  }

  @Test
  void parsesScriptStatementByStatement() {
    assertThat(read("; CREATE TABLE a1(x);; CREATE INDEX a1x ON a1(x); -- end"))
        .containsExactly("2 CREATE TABLE a1 (x)", "23 CREATE INDEX a1x ON a1 (x)");
    assertThat(read(" BEGIN; COMMIT oops; END"))
        .containsExactly("1 BEGIN DEFERRED", "8 near \"oops\": syntax error");
    assertThat(read("-- nothing")).isEmpty();
  }

  @Test
  void numbersParametersPerStatement() {
    assertThat(read("SELECT ?, :a; SELECT :a, ?"))
        .containsExactly("0 SELECT ?1 AS \"?\", :a", "14 SELECT :a, ?2 AS \"?\"");
  }
}
