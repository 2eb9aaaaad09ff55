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

/// Makes the two databases that clients see as `pg_catalog` and `information_schema`.
final class ImageWriter implements AutoCloseable {
  static final List<String> SCHEMAS = List.of("pg_catalog", "information_schema");

  /// Behind a type that SQLite would else take for one of numbers.
  static final String TEXT_MARK = " TEXT";

  /// The type that PostgreSQL calls `"char"`.
  static final String LETTER = "CHAR";

  /// Most of the tables are empty, and each has a page.
  private static final int PAGE_BYTES = 1024;

  /// What depends on who asks: such columns are computed when they are read, so that all sessions
  /// can share one image.
  private static final Map<String, String> ASKED =
      Map.of(
          "pg_database.datname", "current_database()",
          "pg_authid.rolname", "pg_get_userbyid(oid)",
          "pg_roles.rolname", "pg_get_userbyid(oid)",
          "pg_user.usename", "pg_get_userbyid(usesysid)",
          "pg_settings.setting", "current_setting(name)");

  /// Columns of `information_schema` that have the name of the database.
  private static final Set<String> DATABASE_NAMES =
      Set.of(
          "catalog_name",
          "table_catalog",
          "constraint_catalog",
          "unique_constraint_catalog",
          "trigger_catalog",
          "event_object_catalog",
          "udt_catalog",
          "view_catalog");

  private final Connection connection = Connection.openMemory();

  private ImageWriter() {}

  /// @param source the database to describe
  /// @return an image for each of [#SCHEMAS]
  static List<DatabaseImage> images(Connection source) {
    try (var writer = new ImageWriter()) {
      writer.write(source);
      return SCHEMAS.stream().map(writer.connection::image).toList();
    }
  }

  private void write(Connection source) {
    SessionFunctions.declare(connection); // not called here: columns are declared by them
    for (String schema : SCHEMAS) {
      connection.exec("ATTACH ':memory:' AS " + schema);
      connection.exec("PRAGMA " + schema + ".page_size = " + PAGE_BYTES);
    }
    connection.exec("BEGIN");
    connection.exec(
        "CREATE TABLE pg_catalog.__vg_definition(oid OID, part INT4,"
            + " definition TEXT, PRIMARY KEY(oid, part)) WITHOUT ROWID");
    try (var staging = new Staging(connection)) {
      for (Relation relation : StaticCatalogData.FACTS.relations) {
        if (SCHEMAS.contains(relation.schema())) {
          connection.exec(definition(relation));
          fill(relation);
          stage(relation, staging);
        }
      }
      Types.all().forEach(oid -> staging.add("type_", oid, Types.format(oid, -1)));
      SchemaReader.read(source, staging);
      staging.index();
    }
    connection.exec(text("fill.sql"));
    connection.exec(text("views.sql"));
    connection.exec("COMMIT");
  }

  private static String definition(Relation relation) {
    String key =
        relation.key().stream()
            .map(place -> relation.columns().get(place - 1).name())
            .collect(Collectors.joining(", "));
    String name = relation.schema() + '.' + relation.name();
    if (name.equals("information_schema.information_schema_catalog_name")) { // nothing to keep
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
    String asked = asked(relation, column);
    if (asked != null) {
      return declared + " AS (" + asked + ")";
    }
    return column.nullable() ? declared : declared + " DEFAULT " + preset(column.type());
  }

  /// @return null if it is the same for all
  private static @Nullable String asked(Relation relation, Column column) {
    return relation.schema().equals("information_schema") && DATABASE_NAMES.contains(column.name())
        ? "current_database()"
        : ASKED.get(relation.name() + '.' + column.name());
  }

  /// A type by which SQLite keeps values as they are: it would take a NAME like 007 for a number.
  private static String declaration(String type) {
    return switch (type) {
      case "name", "pg_node_tree" -> type.toUpperCase(Locale.ROOT) + TEXT_MARK;
      default -> type.toUpperCase(Locale.ROOT);
    };
  }

  private static String preset(String type) {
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
    int[] places =
        IntStream.range(0, relation.columns().size())
            .filter(i -> asked(relation, relation.columns().get(i)) == null)
            .toArray();
    String names =
        Arrays.stream(places)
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
                + "?, ".repeat(places.length - 1)
                + "?)")) {
      for (@Nullable String[] row : relation.rows()) {
        for (int i = 0; i < places.length; i++) {
          insert.bindText(i + 1, row[places[i]]);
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
          "");
    }
  }

  private static String text(String resource) {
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
