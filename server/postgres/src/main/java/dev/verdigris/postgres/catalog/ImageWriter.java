package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.catalog.StaticCatalogData.Column;
import dev.verdigris.postgres.catalog.StaticCatalogData.Relation;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.DatabaseImage;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds the two in-memory databases that clients see as `pg_catalog` and `information_schema`.
final class ImageWriter implements AutoCloseable {
  static final List<String> SCHEMAS = List.of("pg_catalog", "information_schema");

  /// The suffix that gives text affinity to a type that SQLite would otherwise treat as numeric.
  static final String TEXT_SUFFIX = " TEXT";

  /// The declared type that represents PostgreSQL's `"char"`.
  static final String SINGLE_CHAR = "CHAR";

  /// Pages are small because most tables are empty and each needs at least one page.
  private static final int PAGE_BYTES = 1024;

  /// Columns whose values depend on the session. They are computed on read, so that all sessions
  /// can share one image.
  private static final Map<String, String> SESSION_COLUMNS =
      Map.of(
          "pg_database.datname", "current_database()",
          "pg_authid.rolname", "pg_get_userbyid(oid)",
          "pg_roles.rolname", "pg_get_userbyid(oid)",
          "pg_user.usename", "pg_get_userbyid(usesysid)",
          "pg_sequences.last_value",
              "pg_sequence_last_value(printf('\"%w\".\"%w\"', schemaname, sequencename))",
          "pg_settings.setting", "current_setting(name)");

  /// The `information_schema` columns that contain the database name.
  private static final Set<String> DATABASE_NAMES =
      Set.of(
          "catalog_name",
          "table_catalog",
          "constraint_catalog",
          "unique_constraint_catalog",
          "trigger_catalog",
          "event_object_catalog",
          "udt_catalog",
          "sequence_catalog",
          "view_catalog");

  private final Connection connection = Connection.openMemory();

  private ImageWriter() {}

  /// @param source the database to describe
  /// @return one image for each of [#SCHEMAS]
  static List<DatabaseImage> images(Connection source) {
    try (var writer = new ImageWriter()) {
      writer.write(source);
      return SCHEMAS.stream().map(writer.connection::image).toList();
    }
  }

  private void write(Connection source) {
    // never called here, but generated columns reference them
    SessionFunctions.declare(connection);
    for (String schema : SCHEMAS) {
      connection.exec("ATTACH ':memory:' AS " + schema);
      connection.exec("PRAGMA " + schema + ".page_size = " + PAGE_BYTES);
    }
    connection.exec("BEGIN");
    connection.exec(
        "CREATE TABLE pg_catalog.__vg_definition(oid OID, part INT4,"
            + " definition TEXT, PRIMARY KEY(oid, part)) WITHOUT ROWID");
    try (var staging = new Staging(connection)) {
      for (Relation relation : StaticCatalogData.INSTANCE.relations) {
        if (SCHEMAS.contains(relation.schema())) {
          connection.exec(definition(relation));
          fill(relation);
          stage(relation, staging);
        }
      }
      Types.all().forEach(oid -> staging.add("type_", oid, Types.format(oid, -1)));
      SchemaReader.read(source, staging);
      staging.createIndexes();
    }
    connection.exec(readResource("fill.sql"));
    connection.exec(readResource("views.sql"));
    connection.exec("COMMIT");
  }

  private static String definition(Relation relation) {
    String key =
        relation.key().stream()
            .map(position -> relation.columns().get(position - 1).name())
            .collect(Collectors.joining(", "));
    String name = relation.schema() + '.' + relation.name();
    if (name.equals("information_schema.information_schema_catalog_name")) { // has no stored data
      return "CREATE VIEW " + name + " AS SELECT current_database() AS catalog_name";
    }
    return "CREATE TABLE "
        + name
        + '('
        + relation.columns().stream()
            .map(column -> definition(relation, column))
            .collect(Collectors.joining(", "))
        + (key.isEmpty() ? ")" : ", PRIMARY KEY(" + key + ")) WITHOUT ROWID");
  }

  private static String definition(Relation relation, Column column) {
    String declared = '"' + column.name() + "\" " + declaration(column.type());
    String expression = sessionExpression(relation, column);
    if (expression != null) {
      return declared + " AS (" + expression + ")";
    }
    return column.nullable() ? declared : declared + " DEFAULT " + defaultValue(column.type());
  }

  /// @return null if the column has the same value in all sessions
  private static @Nullable String sessionExpression(Relation relation, Column column) {
    return relation.schema().equals("information_schema") && DATABASE_NAMES.contains(column.name())
        ? "current_database()"
        : SESSION_COLUMNS.get(relation.name() + '.' + column.name());
  }

  /// Returns a declared type whose affinity preserves values. Otherwise SQLite would convert a NAME
  /// such as 007 to a number.
  private static String declaration(String type) {
    return switch (type) {
      case "name", "pg_node_tree" -> type.toUpperCase(Locale.ROOT) + TEXT_SUFFIX;
      default -> type.toUpperCase(Locale.ROOT);
    };
  }

  private static String defaultValue(String type) {
    return switch (type) {
      case "char", "name", "text", "pg_node_tree", "bytea" -> "''";
      case "int2vector", "oidvector" -> "'[]'";
      default -> type.startsWith("_") ? "'[]'" : "0";
    };
  }

  private void fill(Relation relation) {
    if (relation.rows().isEmpty()) {
      return;
    }
    int[] positions =
        IntStream.range(0, relation.columns().size())
            .filter(i -> sessionExpression(relation, relation.columns().get(i)) == null)
            .toArray();
    String names =
        Arrays.stream(positions)
            .mapToObj(i -> relation.columns().get(i).name())
            .collect(Collectors.joining(", "));
    try (Statement insert =
        connection.prepare(
            "INSERT INTO "
                + relation.schema()
                + '.'
                + relation.name()
                + '('
                + names
                + ") VALUES("
                + "?, ".repeat(positions.length - 1)
                + "?)")) {
      for (@Nullable String[] row : relation.rows()) {
        for (int i = 0; i < positions.length; i++) {
          boolean isOwner = relation.columns().get(positions[i]).name().endsWith("owner");
          insert.bindText(
              i + 1, isOwner ? Integer.toString(SessionFunctions.OWNER_OID) : row[positions[i]]);
        }
        insert.run();
      }
    }
  }

  private static void stage(Relation relation, Staging staging) {
    staging.add(
        "relation",
        relation.oid(),
        relation.schema().equals("pg_catalog") ? 11 : 12606,
        relation.name(),
        relation.kind(),
        0,
        null);
    int number = 0;
    for (Column column : relation.columns()) {
      staging.add(
          "attribute",
          relation.oid(),
          ++number,
          column.name(),
          Objects.requireNonNull(Types.oid('"' + column.type() + '"')),
          -1,
          !column.nullable(),
          null,
          "",
          "");
    }
  }

  private static String readResource(String resource) {
    try (InputStream bytes =
        Objects.requireNonNull(ImageWriter.class.getResourceAsStream(resource))) {
      return new String(bytes.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
