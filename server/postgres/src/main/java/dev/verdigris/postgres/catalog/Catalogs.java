package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.DatabaseImage;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Provides `pg_catalog` and `information_schema` to all sessions of a node. They are built once
/// per schema version, and all connections share the same in-memory images.
///
/// Thread-safe, provided that each thread passes its own connection.
public final class Catalogs {
  private record Images(long schemaVersion, List<DatabaseImage> perSchema) {}

  private volatile @Nullable Images latest;

  /// Registers the catalog and session information functions. Call once per connection, before
  /// [#attachTo].
  public static void register(Connection connection, SessionInfo session) {
    var functions = new Functions(connection);
    var searchPath = new SearchPath(session);
    SessionFunctions.add(functions, session);
    DefinitionFunctions.add(functions, searchPath);
    NameFunctions.add(functions, searchPath);
    ServerFunctions.add(functions, session);
    connection.createTableFunction("pg_get_keywords", new Keywords());
    connection.createTableFunction("pg_options_to_table", new OptionsTable());
  }

  /// Returns the type of a column from its declaration. In the catalogs, INT2 means exactly 16 bits
  /// and CHAR a single character, whereas user columns can hold any SQLite value.
  ///
  /// @param database the column's database, as returned by [Statement#columnDatabase]
  public static PgType typeOf(@Nullable String database, String declaration) {
    if (database == null || !ImageWriter.SCHEMAS.contains(database)) {
      return PgType.ofDeclared(declaration);
    }
    if (declaration.equals(ImageWriter.SINGLE_CHAR)) {
      return PgType.CHAR;
    }
    boolean marked = declaration.endsWith(ImageWriter.TEXT_SUFFIX);
    PgType type =
        PgType.ofName(
            marked
                ? declaration.substring(0, declaration.length() - ImageWriter.TEXT_SUFFIX.length())
                : declaration);
    return type == null ? PgType.TEXT : type;
  }

  /// Returns the columns of a catalog with the names that their types have in `pg_type`.
  ///
  /// @param qualifiedName a lowercase name such as `pg_catalog.pg_type`
  /// @return null if there is no such catalog
  public static @Nullable List<Schema.Column> columns(String qualifiedName) {
    int dot = qualifiedName.indexOf('.');
    return dot < 0 || !ImageWriter.SCHEMAS.contains(qualifiedName.substring(0, dot))
        ? null
        : StaticCatalogData.INSTANCE.columns.get(qualifiedName);
  }

  /// Attaches catalogs that match the connection's current schema. This takes a few microseconds if
  /// they are already current. The connection's authorizer, if any, must allow all actions during
  /// the call.
  public void attachTo(Connection connection) {
    attach(connection, images(connection));
  }

  /// Builds catalogs that are not shared, for the uncommitted schema of one transaction.
  public static List<DatabaseImage> describe(Connection schema) {
    return ImageWriter.images(schema);
  }

  /// Attaches the result of [#describe], like [#attachTo].
  public static void attach(Connection connection, List<DatabaseImage> images) {
    try {
      for (int i = 0; i < images.size(); i++) {
        connection.attach(ImageWriter.SCHEMAS.get(i), images.get(i));
      }
    } catch (SqliteException e) {
      if (!e.isBusy()) {
        throw e;
      }
      // A cursor is still reading the previous catalogs, which stay attached until it is closed.
    }
  }

  List<DatabaseImage> images(Connection connection) {
    Images cached = latest;
    return cached != null && cached.schemaVersion() == schemaVersion(connection)
        ? cached.perSchema()
        : build(connection);
  }

  /// Builds the images. Concurrent callers wait, because they need the same result.
  private synchronized List<DatabaseImage> build(Connection connection) {
    boolean ownsTransaction = !connection.inTransaction();
    if (ownsTransaction) {
      connection.exec("BEGIN"); // the schema must not change while it is being read
    }
    try {
      long version = schemaVersion(connection);
      Images cached = latest;
      if (cached == null || cached.schemaVersion() != version) {
        cached = new Images(version, ImageWriter.images(connection));
        latest = cached;
      }
      return cached.perSchema();
    } finally {
      if (ownsTransaction) {
        connection.exec("COMMIT");
      }
    }
  }

  private static long schemaVersion(Connection connection) {
    try (Statement row = connection.cached("PRAGMA main.schema_version")) {
      row.step();
      return row.columnLong(0);
    }
  }
}
