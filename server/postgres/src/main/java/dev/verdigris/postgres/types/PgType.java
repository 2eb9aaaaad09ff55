package dev.verdigris.postgres.types;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A PostgreSQL type, as reported for SQLite values or sent by clients.
public final class PgType {
  private static final int VARIABLE = -1;

  private static final Map<Integer, PgType> BY_OID = new LinkedHashMap<>();

  public static final PgType BOOL = type(16, "bool", "boolean", 1, WireFormat.BOOL, 1000);
  public static final PgType BYTEA = type(17, "bytea", VARIABLE, WireFormat.BYTEA, 1001);
  public static final PgType CHAR = type(18, "char", "\"char\"", 1, WireFormat.TEXT, 1002);
  public static final PgType NAME = type(19, "name", 64, WireFormat.TEXT, 1003);
  public static final PgType INT8 = type(20, "int8", "bigint", 8, WireFormat.INT8, 1016);
  public static final PgType INT2 = type(21, "int2", "smallint", 2, WireFormat.INT2, 1005);
  public static final PgType INT4 = type(23, "int4", "integer", 4, WireFormat.INT4, 1007);
  public static final PgType REGPROC = type(24, "regproc", 4, WireFormat.OID, 1008);
  public static final PgType TEXT = type(25, "text", VARIABLE, WireFormat.TEXT, 1009);
  public static final PgType OID = type(26, "oid", 4, WireFormat.OID, 1028);
  public static final PgType XID = type(28, "xid", 4, WireFormat.OID, 1011);
  public static final PgType CID = type(29, "cid", 4, WireFormat.OID, 1012);
  public static final PgType JSON = type(114, "json", VARIABLE, WireFormat.JSON, 199);
  public static final PgType XML = type(142, "xml", VARIABLE, WireFormat.TEXT, 143);
  public static final PgType NODE_TREE = type(194, "pg_node_tree", VARIABLE, WireFormat.TEXT, 0);
  public static final PgType CIDR = type(650, "cidr", VARIABLE, WireFormat.INET, 651);
  public static final PgType FLOAT4 = type(700, "float4", "real", 4, WireFormat.FLOAT4, 1021);
  public static final PgType FLOAT8 =
      type(701, "float8", "double precision", 8, WireFormat.FLOAT8, 1022);
  public static final PgType UNKNOWN = type(705, "unknown", -2, WireFormat.TEXT, 0);
  public static final PgType MACADDR = type(829, "macaddr", 6, WireFormat.MACADDR, 1040);
  public static final PgType INET = type(869, "inet", VARIABLE, WireFormat.INET, 1041);
  public static final PgType ACLITEM = type(1033, "aclitem", 16, WireFormat.TEXT, 1034);
  public static final PgType BPCHAR =
      type(1042, "bpchar", "character", VARIABLE, WireFormat.TEXT, 1014);
  public static final PgType VARCHAR =
      type(1043, "varchar", "character varying", VARIABLE, WireFormat.TEXT, 1015);
  public static final PgType DATE = type(1082, "date", 4, WireFormat.DATE, 1182);
  public static final PgType TIME =
      type(1083, "time", "time without time zone", 8, WireFormat.TIME, 1183);
  public static final PgType TIMESTAMP =
      type(1114, "timestamp", "timestamp without time zone", 8, WireFormat.TIMESTAMP, 1115);
  public static final PgType TIMESTAMPTZ =
      type(1184, "timestamptz", "timestamp with time zone", 8, WireFormat.TIMESTAMPTZ, 1185);
  public static final PgType INTERVAL = type(1186, "interval", 16, WireFormat.INTERVAL, 1187);
  public static final PgType TIMETZ =
      type(1266, "timetz", "time with time zone", 12, WireFormat.TIMETZ, 1270);
  public static final PgType NUMERIC = type(1700, "numeric", VARIABLE, WireFormat.NUMERIC, 1231);
  public static final PgType REGCLASS = type(2205, "regclass", 4, WireFormat.OID, 2210);
  public static final PgType REGTYPE = type(2206, "regtype", 4, WireFormat.OID, 2211);
  public static final PgType VOID = type(2278, "void", 4, WireFormat.TEXT, 0);
  public static final PgType UUID = type(2950, "uuid", 16, WireFormat.UUID, 2951);
  public static final PgType JSONB = type(3802, "jsonb", VARIABLE, WireFormat.JSONB, 3807);
  public static final PgType REGNAMESPACE = type(4089, "regnamespace", 4, WireFormat.OID, 4090);
  public static final PgType REGROLE = type(4096, "regrole", 4, WireFormat.OID, 4097);

  public static final PgType INT2VECTOR = vector(22, "int2vector", INT2, 1006);
  public static final PgType OIDVECTOR = vector(30, "oidvector", OID, 1013);

  private final int oid;
  private final String name;
  private final String sqlName;
  private final int byteSize;
  private final WireFormat wireFormat;
  private final @Nullable PgType elementType;
  private @Nullable PgType arrayType; // set during class initialization

  private PgType(
      int oid,
      String name,
      String sqlName,
      int byteSize,
      WireFormat wireFormat,
      @Nullable PgType elementType) {
    this.oid = oid;
    this.name = name;
    this.sqlName = sqlName;
    this.byteSize = byteSize;
    this.wireFormat = wireFormat;
    this.elementType = elementType;
    BY_OID.put(oid, this);
  }

  private static PgType type(
      int oid, String name, int byteSize, WireFormat wireFormat, int arrayOid) {
    return type(oid, name, name, byteSize, wireFormat, arrayOid);
  }

  private static PgType type(
      int oid, String name, String sqlName, int byteSize, WireFormat wireFormat, int arrayOid) {
    return withArray(new PgType(oid, name, sqlName, byteSize, wireFormat, null), arrayOid);
  }

  private static PgType vector(int oid, String name, PgType elementType, int arrayOid) {
    return withArray(
        new PgType(oid, name, name, VARIABLE, WireFormat.VECTOR, elementType), arrayOid);
  }

  private static PgType withArray(PgType type, int arrayOid) {
    if (arrayOid != 0) {
      type.arrayType =
          new PgType(
              arrayOid, '_' + type.name, type.sqlName + "[]", VARIABLE, WireFormat.ARRAY, type);
    }
    return type;
  }

  /// Returns all supported types.
  public static Collection<PgType> all() {
    return Collections.unmodifiableCollection(BY_OID.values());
  }

  /// Returns the type with this OID, or null if it is not supported.
  public static @Nullable PgType ofOid(int oid) {
    return BY_OID.get(oid);
  }

  /// Returns the type reported for a SQLite column with this declared type.
  public static PgType ofDeclared(@Nullable String declaration) {
    return TypeNames.ofDeclared(declaration);
  }

  /// Returns the type with this name in a PostgreSQL cast, such as `int4`, `text[]`, `numeric(10,
  /// 2)` or `timestamp with time zone`; null if it is not supported.
  public static @Nullable PgType ofName(String name) {
    return TypeNames.ofName(name);
  }

  /// Returns the OID that identifies the type to clients.
  public int oid() {
    return oid;
  }

  /// Returns the name in `pg_type`, such as `int8` or `_text`.
  public String name() {
    return name;
  }

  /// Returns the name used by `format_type` and in messages, such as `bigint` or `text[]`.
  public String sqlName() {
    return sqlName;
  }

  /// Returns the size of a binary value in bytes: -1 if it is variable, -2 if the value is
  /// zero-terminated.
  public int byteSize() {
    return byteSize;
  }

  /// Returns the type of arrays of this type, or null if there is none.
  public @Nullable PgType arrayType() {
    return arrayType;
  }

  /// Returns the element type of an array or vector, or null for other types.
  public @Nullable PgType elementType() {
    return elementType;
  }

  WireFormat wireFormat() {
    return wireFormat;
  }

  @Override
  public String toString() {
    return name;
  }
}
