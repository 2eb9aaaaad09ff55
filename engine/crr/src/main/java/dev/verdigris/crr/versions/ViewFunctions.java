package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.KeyNormalization;
import dev.verdigris.crr.tables.KeyPacker;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.ScalarFunction;
import dev.verdigris.sqlite.ValueType;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntToLongFunction;

/// The SQL functions that decode packed data for the views in
/// [dev.verdigris.crr.tables.ChangesView] and [dev.verdigris.crr.tables.BookkeepingViews], and that
/// [normalize][KeyNormalization] keys.
///
/// A cell is passed as (column, column count, initial column count, cl, site, version, cells).
/// Column -1 is the sentinel. The result for a cell without a clock is NULL.
public final class ViewFunctions {
  private static final int CELL_ARGUMENTS = 7;

  private final PackedCells cells = new PackedCells();
  private final KeyPacker key = new KeyPacker();

  private ViewFunctions() {}

  /// Registers the functions, which makes the views readable on the connection.
  public static void register(Connection connection) {
    var functions = new ViewFunctions();
    create(connection, "vg_pack", -1, functions::pack);
    create(connection, KeyNormalization.NOCASE.function(), 1, normalizer(KeyNormalization.NOCASE));
    create(connection, KeyNormalization.RTRIM.function(), 1, normalizer(KeyNormalization.RTRIM));
    create(connection, "vg_position", 4, ViewFunctions::position);
    create(
        connection,
        "vg_uuid",
        1,
        (arguments, result) ->
            result.setText(
                ActorId.ofBytes(Objects.requireNonNull(arguments.blobAt(0))).toUuidString()));
    create(
        connection,
        "vg_address",
        2,
        (arguments, result) ->
            result.setText(
                NodeAddress.of(
                        Objects.requireNonNull(arguments.blobAt(0)), (int) arguments.longAt(1))
                    .toString()));
    create(
        connection,
        "vg_cell_col_version",
        CELL_ARGUMENTS,
        (arguments, result) ->
            functions.cell(
                arguments,
                result,
                Math.abs(storedCausalLength(arguments)),
                functions.cells::columnVersion));
    create(
        connection,
        "vg_cell_version",
        CELL_ARGUMENTS,
        (arguments, result) ->
            functions.cell(arguments, result, arguments.longAt(5), functions.cells::version));
    create(
        connection,
        "vg_cell_site",
        CELL_ARGUMENTS,
        (arguments, result) ->
            functions.cell(arguments, result, arguments.longAt(4), functions.cells::site));
  }

  private static void create(
      Connection connection, String name, int arguments, ScalarFunction function) {
    connection.createFunction(
        name, arguments, Set.of(FunctionFlag.INNOCUOUS, FunctionFlag.DETERMINISTIC), function);
  }

  private void pack(Arguments arguments, FunctionResult result) {
    key.pack(arguments, 0, arguments.count());
    result.setBlob(Arrays.copyOf(key.bytes(), key.length()));
  }

  private static ScalarFunction normalizer(KeyNormalization normalization) {
    return (arguments, result) -> {
      if (arguments.type(0) == ValueType.TEXT) {
        result.setTextUtf8(
            normalization.normalize(Objects.requireNonNull(arguments.textUtf8At(0))));
      } else {
        result.setArgument(arguments, 0);
      }
    };
  }

  /// Returns the stored causal length, which is negative if there is no sentinel.
  private static long storedCausalLength(Arguments arguments) {
    return arguments.isNull(3) ? -1 : arguments.longAt(3);
  }

  private void cell(
      Arguments arguments, FunctionResult result, long sentinelValue, IntToLongFunction cellValue) {
    int column = (int) arguments.longAt(0);
    long length = storedCausalLength(arguments);
    if (column < 0) {
      if (length > 0) {
        result.setLong(sentinelValue);
      }
      return;
    }
    if (length % 2 == 0) {
      return;
    }
    cells.unpack(
        (int) arguments.longAt(1),
        (int) arguments.longAt(2),
        arguments.longAt(4),
        arguments.longAt(5),
        arguments.blobAt(6));
    if (cells.isPresent(column)) {
      result.setLong(cellValue.applyAsLong(column));
    }
  }

  /// Takes (first seq, entries, table, key) and returns the key's sequence number in that log
  /// chunk.
  private static void position(Arguments arguments, FunctionResult result) {
    byte[] entries = arguments.blobAt(1);
    byte[] wanted = arguments.blobAt(3);
    if (entries == null || wanted == null) {
      return;
    }
    for (VersionLog.Entry entry : VersionLog.entries(arguments.longAt(0), entries)) {
      if (entry.table() == arguments.longAt(2) && Arrays.equals(entry.key(), wanted)) {
        result.setLong(entry.seq().value());
        return;
      }
    }
  }
}
