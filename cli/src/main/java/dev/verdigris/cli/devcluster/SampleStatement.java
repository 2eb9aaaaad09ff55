package dev.verdigris.cli.devcluster;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds an example command that writes a row to one of the cluster's tables and reads it back.
final class SampleStatement {
  /// Finds a user's table that accepts arbitrary values and builds an `INSERT` for it. The
  /// statement contains only double quotes, so it can be single-quoted in a shell.
  private static final String SAMPLE =
      """
      SELECT t.name, 'INSERT INTO "' || t.name || '" ('
          || group_concat('"' || c.name || '"', ', ') || ') VALUES ('
          || group_concat(iif(c.type LIKE '%BLOB%', 'zeroblob(1)', '1'), ', ')
          || ') ON CONFLICT DO NOTHING'
      FROM sqlite_schema t JOIN pragma_table_info(t.name) c
      WHERE t.type = 'table' AND t.name NOT LIKE 'sqlite%' AND t.name NOT LIKE 'verdigris%'
          AND t.name NOT GLOB 'discovery_*' AND t.name NOT GLOB 'bridge_*'
          AND t.name NOT GLOB '*__vg_*' AND t.name NOT GLOB '__*' AND t.sql NOT LIKE '%CHECK%'
          AND t.sql NOT LIKE '%REFERENCES%' AND t.sql NOT LIKE '%''%'
      GROUP BY t.name ORDER BY t.name LIMIT 1\
      """;

  private SampleStatement() {}

  /// Returns a shell command that writes a row on one node and reads it on another.
  ///
  /// @param program the command that runs this program
  /// @param hasSchema whether there are schema files; otherwise clients create tables with DDL
  /// @param needsDelay whether replication may take longer than the second command takes to start
  static String writeAndRead(
      String program,
      VerdigrisClient writer,
      VerdigrisClient reader,
      boolean hasSchema,
      boolean needsDelay) {
    String write =
        "\"CREATE TABLE IF NOT EXISTS note (id INTEGER PRIMARY KEY, text TEXT);"
            + " INSERT INTO note (text) VALUES ('hello')\"";
    String read = "\"SELECT * FROM note\"";
    if (hasSchema) {
      List<@Nullable Object> sample = sample(writer);
      if (sample.isEmpty()) {
        return "%s query --api-addr %s \"SELECT sql FROM sqlite_schema\""
            .formatted(program, reader.node().getAuthority());
      }
      write = "'" + sample.getLast() + "'";
      read = "'SELECT * FROM \"" + sample.getFirst() + "\"'";
    }
    return "%1$s exec --api-addr %2$s %3$s && %6$s%1$s query --api-addr %4$s %5$s"
        .formatted(
            program,
            writer.node().getAuthority(),
            write,
            reader.node().getAuthority(),
            read,
            needsDelay ? "sleep 2 && " : "");
  }

  /// @return the table name and the statement; empty if no table is simple enough
  private static List<@Nullable Object> sample(VerdigrisClient node) {
    var found = new ArrayList<@Nullable Object>();
    try {
      node.query(Statement.of(SAMPLE), null, found::addAll);
    } catch (ClientException _) {
      // The node logs the cause. Continue without a sample table.
    }
    return found;
  }
}
