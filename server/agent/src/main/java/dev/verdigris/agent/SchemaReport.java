package dev.verdigris.agent;

import dev.verdigris.admin.SchemaStateReply;
import dev.verdigris.crr.types.HiddenSchemaStats;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.schema.SourceLocation;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Builds the replies to the schema admin commands. The manual's page on the admin socket describes
/// the format.
final class SchemaReport {
  private SchemaReport() {}

  static SchemaStateReply of(
      SchemaReconciler reconciler, HiddenSchemaStats stats, SchemaView view) {
    SchemaException rejection = reconciler.rejection();
    var origins = new LinkedHashMap<String, @Nullable String>();
    view.tables().forEach(table -> origins.put(table.name(), origin(reconciler, table)));
    return new SchemaStateReply(
        reconciler.paths().stream().map(Path::toString).toList(),
        reconciler.ddl().name().toLowerCase(Locale.ROOT),
        rejection == null ? null : rejection(rejection),
        stats.tables(),
        origins,
        view.failures(),
        view.overruled(),
        stats.absent().stream().map(SchemaReport::absent).toList(),
        stats.altered().stream().map(SchemaReport::altered).toList(),
        stats.parked());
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

  private static SchemaStateReply.Rejection rejection(SchemaException rejection) {
    SourceLocation location = rejection.location();
    return new SchemaStateReply.Rejection(
        rejection.code().name(),
        location == null ? null : location.origin(),
        location == null ? null : location.line(),
        location == null ? null : location.statement(),
        rejection.problem());
  }

  private static SchemaStateReply.Altered altered(HiddenSchemaStats.Altered altered) {
    return new SchemaStateReply.Altered(altered.table(), altered.column(), altered.cells());
  }

  private static SchemaStateReply.Absent absent(HiddenSchemaStats.Absent absent) {
    return new SchemaStateReply.Absent(
        absent.table(),
        absent.keyColumns(),
        !absent.isPresent(),
        absent.columns(),
        absent.rows(),
        absent.cells());
  }
}
