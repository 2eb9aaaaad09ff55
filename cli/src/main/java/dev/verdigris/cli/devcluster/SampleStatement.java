package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds something to try: a row for a table that the nodes have.
final class SampleStatement {
  /// For a table of the schema that takes any values, with columns in double quotes only, so that
  /// a shell can have it in single ones.
  private static final String SAMPLE =
      """
      SELECT t.name, 'INSERT INTO "' || t.name || '" ('
          || group_concat('"' || c.name || '"', ', ') || ') VALUES ('
          || group_concat(iif(c.type LIKE '%BLOB%', 'zeroblob(1)', '1'), ', ')
          || ') ON CONFLICT DO NOTHING'
      FROM sqlite_schema t JOIN pragma_table_info(t.name) c
      WHERE t.type = 'table' AND t.name NOT LIKE 'sqlite%'
          AND substr(t.name, 1, 2) <> '__' AND t.sql NOT LIKE '%CHECK%'
          AND t.sql NOT LIKE '%REFERENCES%' AND t.sql NOT LIKE '%''%'
      GROUP BY t.name ORDER BY t.name LIMIT 1\
      """;

  private SampleStatement() {}

  /// One line for a shell: writes a row on a node, and reads it on another.
  ///
  /// @param program what starts this program
  /// @param hasSchema whether there are schema files; else clients make the tables
  /// @param isFar whether the row may take longer than the second command takes to start
  static String writeAndRead(
      String program, NodeProcess writer, NodeProcess reader, boolean hasSchema, boolean isFar) {
    String write =
        "\"CREATE TABLE IF NOT EXISTS note (id INTEGER PRIMARY KEY, text TEXT);"
            + " INSERT INTO note (text) VALUES ('hello')\"";
    String read = "\"SELECT * FROM note\"";
    if (hasSchema) {
      List<@Nullable Object> sample = sample(writer);
      if (sample.isEmpty()) {
        return "%s query --api-addr %s \"SELECT sql FROM sqlite_schema\""
            .formatted(program, reader.api().getAuthority());
      }
      write = "'" + sample.getLast() + "'";
      read = "'SELECT * FROM \"" + sample.getFirst() + "\"'";
    }
    return "%1$s exec --api-addr %2$s %3$s && %6$s%1$s query --api-addr %4$s %5$s"
        .formatted(
            program,
            writer.api().getAuthority(),
            write,
            reader.api().getAuthority(),
            read,
            isFar ? "sleep 2 && " : "");
  }

  /// @return the table and the statement; nothing if no table is simple enough
  private static List<@Nullable Object> sample(NodeProcess node) {
    var found = new ArrayList<@Nullable Object>();
    try {
      node.client()
          .query(
              Statement.of(SAMPLE),
              null,
              new RowSink() {
                @Override
                public void columns(List<String> names) {
                  // As asked for.
                }

                @Override
                public void row(List<@Nullable Object> values) {
                  found.addAll(values);
                }
              });
    } catch (ClientException _) {
      // It has other troubles, which it logs.
    }
    return found;
  }
}
