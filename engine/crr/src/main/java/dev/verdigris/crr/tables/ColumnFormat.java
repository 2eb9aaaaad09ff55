package dev.verdigris.crr.tables;

import dev.verdigris.model.SqlValue;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.HexFormat;

/// The values that clients expect in a column, according to its declared type. SQLite enforces none
/// of this, but drivers fail on a row that they cannot parse. Every value that the engine invents
/// therefore has the format of its column.
public enum ColumnFormat {
  /// Text, bytes or an unknown type.
  ANY,
  NUMBER,
  UUID,
  DATE,
  TIMESTAMP,
  TIME,
  TIME_WITH_ZONE,
  INTERVAL,
  JSON,
  INET,
  CIDR,
  MAC_ADDRESS;

  private static final LocalDate YEAR_ONE = LocalDate.of(1, 1, 2);

  /// Placeholder dates are in the years 1 to 1499.
  private static final long PLACEHOLDER_DAYS = 547_000;

  private static final long DAY_SECONDS = 86_400;

  /// Returns the format of a declared type, or of its elements if it is an array.
  static ColumnFormat of(String type) {
    String name =
        Names.lowerAscii(type)
            .replaceAll("\\(.*?\\)|\\[.*|^_|\"", "")
            .replaceAll("\\s+", " ")
            .strip();
    return switch (name) {
      case "uuid" -> UUID;
      case "date" -> DATE;
      case "timestamp",
          "timestamptz",
          "datetime",
          "timestamp with time zone",
          "timestamp without time zone" ->
          TIMESTAMP;
      case "time", "time without time zone" -> TIME;
      case "timetz", "time with time zone" -> TIME_WITH_ZONE;
      case "interval" -> INTERVAL;
      case "json", "jsonb" -> JSON;
      case "inet" -> INET;
      case "cidr" -> CIDR;
      case "macaddr" -> MAC_ADDRESS;
      case "numeric", "decimal", "number", "money", "bool", "boolean" -> NUMBER;
      default -> name.contains("int") || Affinity.of(name, false) == Affinity.REAL ? NUMBER : ANY;
    };
  }

  /// Returns the width of a type that is announced as `int2` or `int4`, and 0 for any other.
  static int narrowIntegerBits(String type) {
    return switch (Names.lowerAscii(type)) {
      case "pg_int2" -> Short.SIZE;
      case "pg_int4" -> Integer.SIZE;
      default -> 0;
    };
  }

  /// Returns whether a declared type is an array, which is stored as JSON.
  static boolean isArray(String type) {
    return type.endsWith("]") || type.startsWith("_");
  }

  /// Returns the SQL for the value of a `NOT NULL` column that has none.
  static String emptyValue(String type) {
    if (isArray(type)) {
      return "'[]'";
    }
    return switch (of(type)) {
      case ANY, NUMBER, JSON -> "CAST('' AS " + type + ")";
      case UUID -> "'00000000-0000-0000-0000-000000000000'";
      case DATE -> "'1970-01-01'";
      case TIMESTAMP -> "'1970-01-01 00:00:00'";
      case TIME, INTERVAL -> "'00:00:00'";
      case TIME_WITH_ZONE -> "'00:00:00+00'";
      case INET -> "'0.0.0.0'";
      case CIDR -> "'0.0.0.0/32'";
      case MAC_ADDRESS -> "'00:00:00:00:00:00'";
    };
  }

  /// Returns a value that real data is unlikely to have. It is in PostgreSQL's canonical form, so
  /// that a client that writes it back changes nothing.
  ///
  /// @param written the original value, whose representation is kept
  /// @param hash distinguishes the placeholders of different rows
  SqlValue placeholder(SqlValue written, long hash) {
    long day = YEAR_ONE.toEpochDay() + Long.remainderUnsigned(hash, PLACEHOLDER_DAYS);
    long rest = Long.divideUnsigned(hash, PLACEHOLDER_DAYS);
    boolean isNumber = written instanceof SqlValue.Int || written instanceof SqlValue.Real;
    return switch (this) {
      case ANY -> SqlValue.of("%016x".formatted(hash)); // also valid as an element of bytea[]
      case NUMBER -> negativeNumber(hash);
      case UUID -> uuid(written, hash);
      case DATE ->
          isNumber
              ? SqlValue.of(day * DAY_SECONDS)
              : SqlValue.of(LocalDate.ofEpochDay(day).toString());
      case TIMESTAMP ->
          isNumber
              ? SqlValue.of(day * DAY_SECONDS + rest % DAY_SECONDS)
              : SqlValue.of(LocalDate.ofEpochDay(day) + " " + time(rest));
      case TIME -> SqlValue.of(time(hash));
      case TIME_WITH_ZONE -> SqlValue.of(time(hash) + "+00");
      case INTERVAL -> SqlValue.of(day + " days -" + time(rest));
      case JSON -> SqlValue.of("{\"conflict\": \"%016x\"}".formatted(hash));
      case INET -> SqlValue.of(discardAddress(hash));
      case CIDR -> SqlValue.of(discardAddress(hash) + "/128");
      case MAC_ADDRESS -> // locally administered
          SqlValue.of("02:" + HexFormat.ofDelimiter(":").formatHex(bytes(hash, 0), 3, 8));
    };
  }

  /// A negative number rarely collides with real data. This one is also exact as a double.
  static SqlValue negativeNumber(long hash) {
    return SqlValue.of(-1 - (hash & (1L << 52) - 1));
  }

  /// Returns a version 8 UUID that starts with zeros.
  private static SqlValue uuid(SqlValue written, long hash) {
    long high = 0x8000L | hash >>> 62;
    long low = hash & Long.MAX_VALUE >> 1 | Long.MIN_VALUE;
    return written instanceof SqlValue.Blob
        ? new SqlValue.Blob(bytes(high, low))
        : SqlValue.of(new java.util.UUID(high, low).toString());
  }

  private static byte[] bytes(long high, long low) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array();
  }

  /// Returns a time of day with six decimals, the last of which is not zero.
  private static String time(long hash) {
    long micros = Long.remainderUnsigned(hash, DAY_SECONDS * 1_000_000) | 1;
    return LocalTime.ofNanoOfDay(micros * 1_000).toString();
  }

  /// Returns an address in 100::/64, which is never routed (RFC 6666).
  private static String discardAddress(long hash) {
    long groups = hash | 0x1000_1000_1000_1000L; // no leading zeros
    return "100::" + String.join(":", "%016x".formatted(groups).split("(?<=\\G....)", 4));
  }
}
