package dev.verdigris.postgres.jdbc;

import static dev.verdigris.postgres.jdbc.Server.read;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;

/// Cases for the table metadata that schema browsers read through pgjdbc.
final class CatalogCases {
  private CatalogCases() {}

  static List<Case> all() {
    return List.of(Case.connected("catalog", CatalogCases::catalog));
  }

  private static void catalog(Connection connection) throws SQLException {
    var catalog = connection.getMetaData();
    String schema = connection.getSchema();
    assertThat(
            read(
                catalog.getTables(null, schema, "%", new String[] {"TABLE"}),
                row -> row.getString("TABLE_NAME")))
        .containsExactly("item", "place", "sample");

    assertThat(
            read(
                catalog.getColumns(null, schema, "item", "%"),
                row ->
                    List.of(
                        row.getString("COLUMN_NAME"),
                        row.getInt("DATA_TYPE"),
                        row.getString("IS_NULLABLE"))))
        .containsExactly(
            List.of("id", Types.BIGINT, "NO"),
            List.of("name", Types.VARCHAR, "NO"),
            List.of("price", Types.DOUBLE, "YES"),
            List.of("stock", Types.BIGINT, "NO"),
            List.of("image", Types.BINARY, "YES"));

    assertThat(
            read(
                catalog.getPrimaryKeys(null, schema, "place"),
                row ->
                    List.of(
                        row.getString("PK_NAME"),
                        row.getString("COLUMN_NAME"),
                        row.getInt("KEY_SEQ"))))
        .containsExactlyInAnyOrder( // the driver sorts them by name
            List.of("place_pkey", "shelf", 1), List.of("place_pkey", "level", 2));

    assertThat(
            read(
                catalog.getIndexInfo(null, schema, "item", false, false),
                row ->
                    List.of(
                        row.getString("INDEX_NAME"),
                        row.getString("COLUMN_NAME"),
                        row.getBoolean("NON_UNIQUE"))))
        .contains(List.of("item_name", "name", true));
  }
}
