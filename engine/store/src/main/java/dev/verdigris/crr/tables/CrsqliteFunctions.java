package dev.verdigris.crr.tables;

import dev.verdigris.model.MalformedMessage;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.ScalarFunction;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.TableFunction;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/// What queries written for cr-sqlite call: who and how far the node is, and the keys in the views
/// of [ChangesView]. What changes something there is not here: schema files and the engine do it.
public final class CrsqliteFunctions {
  private static final String SITE = "SELECT site_id FROM __vg_site WHERE ordinal = 0";

  /// See [dev.verdigris.crr.versions.BookTables].
  private static final String VERSION =
      "SELECT max("
          + "ifnull((SELECT head FROM __vg_book WHERE site = 0), 0), "
          + "ifnull((SELECT max(version) FROM __vg_log WHERE site = 0), 0))";

  private CrsqliteFunctions() {}

  /// Adds them to a connection to a replica.
  public static void register(Connection connection) {
    create(
        connection,
        "crsql_site_id",
        0,
        (_, result) -> {
          try (Statement row = connection.cached(SITE)) {
            row.step();
            result.setBlob(row.columnBlob(0));
          }
        });
    create(
        connection,
        "crsql_db_version",
        0,
        (_, result) -> {
          try (Statement row = connection.cached(VERSION)) {
            row.step();
            result.setLong(row.columnLong(0));
          }
        });
    var key = new KeyPacker();
    create(
        connection,
        "crsql_pack_columns",
        -1,
        (arguments, result) -> {
          key.pack(arguments, 0, arguments.count());
          result.setBlob(Arrays.copyOf(key.bytes(), key.length()));
        });
    connection.createTableFunction("crsql_unpack_columns", new Unpacked());
  }

  private static void create(
      Connection connection, String name, int arguments, ScalarFunction function) {
    connection.createFunction(
        name, arguments, Set.of(FunctionFlag.INNOCUOUS, FunctionFlag.DETERMINISTIC), function);
  }

  /// The values of a packed key, a row for each.
  private static final class Unpacked implements TableFunction {
    @Override
    public List<String> columns() {
      return List.of("cell");
    }

    @Override
    public List<String> parameters() {
      return List.of("package");
    }

    @Override
    public Rows rows(Arguments arguments) {
      byte[] bytes = arguments.count() == 0 ? null : arguments.blobAt(0);
      var key = new PackedKey(bytes == null ? new byte[0] : bytes);
      return new Rows() {
        private int value;

        @Override
        public boolean hasRow() {
          return value < key.valueCount();
        }

        @Override
        public void advance() {
          value++;
        }

        @Override
        public void column(int column, FunctionResult result) throws MalformedMessage {
          if (column == 0) {
            key.visit(new KeyTable.OneValue(value, result));
          } else {
            result.setBlob(key.bytes());
          }
        }
      };
    }
  }
}
