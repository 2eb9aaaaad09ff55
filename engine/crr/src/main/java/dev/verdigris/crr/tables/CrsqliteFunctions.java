package dev.verdigris.crr.tables;

import dev.verdigris.model.MalformedMessageException;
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

/// The read-only SQL functions of cr-sqlite: the node's actor ID and version, and the packing of
/// the keys shown by [ChangesView]. Functions that modify the database are not provided, because
/// schema files and the engine do that work.
public final class CrsqliteFunctions {
  private static final String SITE = "SELECT site_id FROM __vg_site WHERE ordinal = 0";

  /// The local actor's latest version; see [dev.verdigris.crr.versions.VersionVectorTables].
  private static final String VERSION =
      "SELECT max("
          + "ifnull((SELECT head FROM __vg_book WHERE site = 0), 0), "
          + "ifnull((SELECT max(version) FROM __vg_log WHERE site = 0), 0))";

  private CrsqliteFunctions() {}

  /// Registers the functions on a connection to a replica.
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
    connection.createTableFunction("crsql_unpack_columns", new UnpackColumns());
  }

  private static void create(
      Connection connection, String name, int arguments, ScalarFunction function) {
    connection.createFunction(
        name, arguments, Set.of(FunctionFlag.INNOCUOUS, FunctionFlag.DETERMINISTIC), function);
  }

  /// A table-valued function that returns one row per value of a packed key.
  private static final class UnpackColumns implements TableFunction {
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
        public void column(int column, FunctionResult result) throws MalformedMessageException {
          if (column == 0) {
            key.visit(new KeyTable.ValueExtractor(value, result));
          } else {
            result.setBlob(key.bytes());
          }
        }
      };
    }
  }
}
