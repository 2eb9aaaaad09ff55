package dev.verdigris.agent;

import dev.verdigris.crr.types.HiddenSchemaStats;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.schema.SchemaException;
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
      SchemaReconciler reconciler, HiddenSchemaStats stats, SchemaView view) {
    var json = new LinkedHashMap<String, @Nullable Object>();
    SchemaException rejection = reconciler.rejection();
    json.put("paths", reconciler.paths().stream().map(Path::toString).toList());
    json.put("ddl", reconciler.ddl().name().toLowerCase(Locale.ROOT));
    json.put("refused", rejection == null ? null : rejectionJson(rejection));
    json.put("tables", stats.tables());
    var origins = new LinkedHashMap<String, @Nullable Object>();
    view.tables().forEach(table -> origins.put(table.name(), origin(reconciler, table)));
    json.put("origins", origins);
    json.put("unlike_cluster", view.failures());
    json.put("overruled", view.overruled());
    json.put("absent", stats.absent().stream().map(SchemaReport::absent).toList());
    json.put("altered", stats.altered().stream().map(SchemaReport::altered).toList());
    json.put("parked", stats.parked());
    return json;
  }

  /// Returns where the table is defined: a file and line, or `cluster`. Returns null if it is no
  /// longer defined anywhere.
  private static @Nullable String origin(SchemaReconciler reconciler, SchemaView.Table table) {
    SourceLocation location = reconciler.tableLocations().get(table.name());
    return location != null
        ? location.origin() + " line " + location.line()
        : table.isClusterTable() ? "cluster" : null;
  }

  /// Returns the schema as the text of a schema file, with the origin of each table as a comment.
  static String sql(SchemaReconciler reconciler, SchemaView view) {
    var text = new StringBuilder();
    for (SchemaView.Table table : view.tables()) {
      String origin = origin(reconciler, table);
      text.append(text.isEmpty() ? "" : "\n")
          .append("-- ")
          .append(origin == null ? "no longer in any schema file" : "from " + origin)
          .append('\n');
      table.statements().forEach(statement -> text.append(statement).append(";\n"));
    }
    return text.toString();
  }

  private static Map<String, @Nullable Object> rejectionJson(SchemaException rejection) {
    SourceLocation location = rejection.location();
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("code", rejection.code().name());
    json.put("file", location == null ? null : location.origin());
    json.put("line", location == null ? null : location.line());
    json.put("statement", location == null ? null : location.statement());
    json.put("problem", rejection.problem());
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
