package dev.verdigris.agent;

import dev.verdigris.crr.HiddenSchemaStats;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.schema.SchemaRefused;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.schema.SourceLocation;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds the replies to the schema admin commands. The manual's page on the admin socket describes
/// the format.
final class SchemaReport {
  private SchemaReport() {}

  static Map<String, @Nullable Object> of(
      SchemaReconciler keeper, HiddenSchemaStats stock, SchemaView view) {
    var json = new LinkedHashMap<String, @Nullable Object>();
    SchemaRefused refusal = keeper.refusal();
    json.put("paths", keeper.paths().stream().map(Path::toString).toList());
    json.put("ddl", keeper.ddl().name().toLowerCase(Locale.ROOT));
    json.put("refused", refusal == null ? null : refused(refusal));
    json.put("tables", stock.tables());
    var origins = new LinkedHashMap<String, @Nullable Object>();
    view.tables().forEach(table -> origins.put(table.name(), origin(keeper, table)));
    json.put("origins", origins);
    json.put("unlike_cluster", view.refused());
    json.put("overruled", view.overruled());
    json.put("absent", stock.absent().stream().map(SchemaReport::absent).toList());
    json.put("altered", stock.altered().stream().map(SchemaReport::altered).toList());
    json.put("parked", stock.parked());
    return json;
  }

  /// Returns where the table is defined: a file and line, or `cluster`. Returns null if it is no
  /// longer defined anywhere.
  private static @Nullable String origin(SchemaReconciler keeper, SchemaView.Table table) {
    SourceLocation place = keeper.places().get(table.name());
    return place != null
        ? place.origin() + " line " + place.line()
        : table.isOfCluster() ? "cluster" : null;
  }

  /// Returns the schema as the text of a schema file, with the origin of each table as a comment.
  static String sql(SchemaReconciler keeper, SchemaView view) {
    var text = new StringBuilder();
    for (SchemaView.Table table : view.tables()) {
      String origin = origin(keeper, table);
      text.append(text.isEmpty() ? "" : "\n")
          .append("-- ")
          .append(origin == null ? "no longer in any schema file" : "from " + origin)
          .append('\n');
      table.statements().forEach(statement -> text.append(statement).append(";\n"));
    }
    return text.toString();
  }

  private static Map<String, @Nullable Object> refused(SchemaRefused refusal) {
    SourceLocation place = refusal.place();
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("code", refusal.code().name());
    json.put("file", place == null ? null : place.origin());
    json.put("line", place == null ? null : place.line());
    json.put("statement", place == null ? null : place.statement());
    json.put("problem", refusal.problem());
    return json;
  }

  private static Map<String, @Nullable Object> altered(HiddenSchemaStats.Altered altered) {
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("table", altered.table());
    json.put("column", altered.column());
    json.put("cells", altered.cells());
    return json;
  }

  private static Map<String, @Nullable Object> absent(HiddenSchemaStats.Absent absent) {
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("table", absent.table());
    json.put("key_columns", absent.keyColumns());
    json.put("whole_table", !absent.isPresent());
    json.put("columns", absent.columns());
    json.put("rows", absent.rows());
    json.put("cells", absent.cells());
    return json;
  }
}
