package dev.verdigris.postgres.rows;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.functions.Assignments;
import dev.verdigris.postgres.functions.InputFormats;
import dev.verdigris.postgres.functions.TimeZones;
import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.postgres.types.ValueReader;
import dev.verdigris.postgres.wire.MessageReader;
import dev.verdigris.sqlite.Statement;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Reads and binds the parameter values of a statement.
public final class Parameters {
  private static final int VALUE_OVERHEAD_BYTES = 24;

  /// The position of the scale in a binary `numeric`.
  private static final int SCALE_OFFSET = 6;

  private Parameters() {}

  /// Reads the parameter values of a Bind message.
  public static List<Value> read(
      MessageReader in, Formats formats, List<PgType> types, Dialect dialect, String timeZone) {
    int count = in.int16() & 0xffff;
    if (count != types.size() || !formats.isValidFor(count)) {
      throw new PgException(
          SqlStates.PROTOCOL_VIOLATION,
          "bind message supplies "
              + count
              + " parameters, but the prepared statement requires "
              + types.size());
    }
    var values = new ArrayList<Value>(count);
    for (int i = 0; i < count; i++) {
      int length = in.int32();
      int at = in.position();
      in.skip(Math.max(0, length));
      boolean isTyped = dialect == Dialect.POSTGRES && length >= 0;
      if (isTyped && !formats.isBinary(i) && InputFormats.restricts(types.get(i))) {
        InputFormats.requireSupported(
            new String(in.array(), at, length, StandardCharsets.UTF_8), types.get(i));
      }
      Value value = ValueReader.read(types.get(i), in.array(), at, length, formats.isBinary(i));
      values.add(
          isTyped
              ? exact(
                  value,
                  types.get(i),
                  ByteBuffer.wrap(in.array(), at, length),
                  formats.isBinary(i),
                  timeZone)
              : value);
    }
    return values;
  }

  /// Adds what the stored form of a parameter lacks: the scale of a `numeric`, and the session's
  /// time zone for a `timestamptz` without an offset.
  ///
  /// @param bytes the parameter as the client sent it, which is valid for its type
  private static Value exact(
      Value stored, PgType type, ByteBuffer bytes, boolean isBinary, String timeZone) {
    InputFormats.requireSupported(stored, type);
    if (isBinary && type.elementType() != null) {
      InputFormats.requireDefaultBounds(bytes.slice());
    }
    if (type == PgType.BPCHAR) {
      return Assignments.of(SqlType.TEXT, SqlType.of(Kind.BPCHAR), timeZone)
          .apply(stored); // without its padding
    }
    if (type == PgType.NUMERIC && !stored.toString().matches("NaN|-?Infinity")) {
      BigDecimal number =
          isBinary
              ? TextValues.decimal(stored.toString())
                  .setScale(bytes.getShort(bytes.position() + SCALE_OFFSET), RoundingMode.DOWN)
              : TextValues.decimal(StandardCharsets.UTF_8.decode(bytes).toString());
      return number.scale() == 0 ? stored : TextValues.text(number.toPlainString());
    }
    if (isBinary || !TextValues.isZoned(type) || timeZone.equals("UTC")) {
      return stored;
    }
    return TextValues.parse(
        StandardCharsets.UTF_8.decode(bytes).toString(), type, TimeZones.ofSetting(timeZone));
  }

  /// Converts the arguments of `EXECUTE` to the types of the statement's parameters.
  public static List<Value> converted(
      List<Value> values, List<Output> arguments, List<PgType> types, String timeZone) {
    var converted = new ArrayList<>(values);
    for (int i = 0; i < Math.min(values.size(), arguments.size()); i++) {
      SqlType from =
          arguments.get(i).type() instanceof TypeHint.Named(String name)
              ? SqlType.parse(name)
              : null;
      PgType type = types.get(i);
      SqlType to = SqlType.parse(type.elementType() == null ? type.name() : type.sqlName());
      if (from != null && to != null && !to.is(Kind.NUMERIC)) { // a numeric is read in any form
        converted.set(i, Assignments.of(from, to, timeZone).apply(values.get(i)));
      }
    }
    return converted;
  }

  /// Reads one value of the statement's current row.
  public static Value read(Statement row, int column) {
    return switch (row.columnType(column)) {
      case NULL -> Value.Null.NULL;
      case INTEGER -> new Value.Int(row.columnLong(column));
      case FLOAT -> new Value.Real(row.columnDouble(column));
      case TEXT -> new Value.Text(Objects.requireNonNull(row.columnTextUtf8(column)));
      case BLOB -> new Value.Blob(Objects.requireNonNull(row.columnBlob(column)));
    };
  }

  public static void bind(Statement statement, List<Value> values) {
    int count = Math.min(statement.parameterCount(), values.size());
    for (int i = 0; i < count; i++) {
      values.get(i).bind(statement, i + 1);
    }
  }

  /// Estimates the memory that the values use, in bytes.
  public static long bytes(List<Value> values) {
    long bytes = 0;
    for (Value value : values) {
      bytes +=
          VALUE_OVERHEAD_BYTES
              + switch (value) {
                case Value.Text(byte[] utf8) -> utf8.length;
                case Value.Blob(byte[] blob) -> blob.length;
                case Value.Int _, Value.Real _, Value.Null _ -> 0;
              };
    }
    return bytes;
  }
}
