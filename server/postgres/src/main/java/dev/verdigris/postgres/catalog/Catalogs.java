package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.DatabaseImage;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `pg_catalog` and `information_schema` for all sessions of a node. They are made once for each
/// schema that the database has, and all connections read the same memory.
///
/// Any thread may call, each with its own connection.
public final class Catalogs {
  private record Images(long schemaVersion, List<DatabaseImage> ofSchemas) {}

  private volatile @Nullable Images latest;

  /// Adds the functions that clients call about catalogs and sessions. Once for each connection,
  /// before [#attachTo].
  public static void register(Connection connection, SessionFacts facts) {
    var functions = new Functions(connection);
    SessionFunctions.add(functions, facts);
    DefinitionFunctions.add(functions);
    NameFunctions.add(functions);
    ServerFunctions.add(functions, facts);
    connection.createTableFunction("pg_get_keywords", new Keywords());
  }

  /// The type of a column by its declaration. In the catalogs an INT2 is no more than that and a
  /// CHAR one letter, while columns of users hold whatever SQLite does.
  ///
  /// @param database the column's, as [Statement#columnDatabase] tells it
  public static PgType typeOf(@Nullable String database, String declaration) {
    if (database == null || !ImageWriter.SCHEMAS.contains(database)) {
      return PgType.ofDeclared(declaration);
    }
    if (declaration.equals(ImageWriter.LETTER)) {
      return PgType.CHAR;
    }
    boolean marked = declaration.endsWith(ImageWriter.TEXT_MARK);
    PgType type =
        PgType.ofName(
            marked
                ? declaration.substring(0, declaration.length() - ImageWriter.TEXT_MARK.length())
                : declaration);
    return type == null ? PgType.TEXT : type;
  }

  /// Has a connection see catalogs that agree with the schema it sees. If they do already, that
  /// takes some microseconds. An authorizer of the connection must let everything pass meanwhile.
  public void attachTo(Connection connection) {
    List<DatabaseImage> images = images(connection);
    try {
      for (int i = 0; i < images.size(); i++) {
        connection.attach(ImageWriter.SCHEMAS.get(i), images.get(i));
      }
    } catch (SqliteException e) {
      if (!e.isBusy()) {
        throw e;
      }
      // A cursor still reads the former ones: they stay until it is closed.
    }
  }

  List<DatabaseImage> images(Connection connection) {
    Images known = latest;
    return known != null && known.schemaVersion() == schemaVersion(connection)
        ? known.ofSchemas()
        : made(connection);
  }

  /// One makes them and the others wait, since they want the same.
  private synchronized List<DatabaseImage> made(Connection connection) {
    boolean alone = !connection.inTransaction();
    if (alone) {
      connection.exec("BEGIN"); // the schema must not change while it is read
    }
    try {
      long version = schemaVersion(connection);
      Images known = latest;
      if (known == null || known.schemaVersion() != version) {
        known = new Images(version, ImageWriter.images(connection));
        latest = known;
      }
      return known.ofSchemas();
    } finally {
      if (alone) {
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
