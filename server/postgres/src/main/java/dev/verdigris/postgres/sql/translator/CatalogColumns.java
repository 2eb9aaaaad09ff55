package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.translator.Scope.KnownColumn;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Source;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Determines the column types of `pg_catalog` and `information_schema`, which [Schema#columns]
/// lists under qualified names such as `pg_catalog.pg_type`.
final class CatalogColumns {
  private static final Set<String> OID_VECTORS = Set.of("indclass", "indcollation", "proargtypes");

  private CatalogColumns() {}

  /// @return null if the columns are unknown
  static @Nullable List<KnownColumn> of(Schema schema, Source.Table table) {
    Name qualifier = table.schema();
    String name = table.name().folded();
    List<Schema.Column> columns =
        schema.columns((qualifier == null ? "pg_catalog" : qualifier.folded()) + '.' + name);
    return columns == null
        ? null
        : columns.stream().map(each -> new KnownColumn(each.name(), type(name, each))).toList();
  }

  /// Returns the element type of an array or of a [vector][Types#isVector].
  static TypeHint element(Expression array, Types types) {
    return types.isVector(array) && types.of(array) instanceof TypeHint.OfColumn vector
        ? new TypeHint.Named(OID_VECTORS.contains(Name.folded(vector.column())) ? "oid" : "int2")
        : Types.reportedElement(types.of(array));
  }

  private static TypeHint type(String table, Schema.Column column) {
    return column.type().endsWith("vector")
        ? new TypeHint.OfColumn(table, column.name())
        : named(column.type());
  }

  private static TypeHint named(String type) {
    return type.startsWith("_")
        ? new TypeHint.ArrayOf(named(type.substring(1)))
        : new TypeHint.Named(type.equals("char") ? "\"char\"" : type);
  }
}
