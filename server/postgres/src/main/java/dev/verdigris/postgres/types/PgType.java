package dev.verdigris.postgres.types;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A type of PostgreSQL that values of SQLite are announced as, or that clients send.
public final class PgType {
  private static final int VARIABLE = -1;

  private static final Map<Integer, PgType> BY_OID = new LinkedHashMap<>();

  public static final PgType BOOL = type(16, "bool", "boolean", 1, Form.BOOL, 1000);
  public static final PgType BYTEA = type(17, "bytea", VARIABLE, Form.BYTEA, 1001);
  public static final PgType CHAR = type(18, "char", "\"char\"", 1, Form.TEXT, 1002);
  public static final PgType NAME = type(19, "name", 64, Form.TEXT, 1003);
  public static final PgType INT8 = type(20, "int8", "bigint", 8, Form.INT8, 1016);
  public static final PgType INT2 = type(21, "int2", "smallint", 2, Form.INT2, 1005);
  public static final PgType INT4 = type(23, "int4", "integer", 4, Form.INT4, 1007);
  public static final PgType REGPROC = type(24, "regproc", 4, Form.OID, 1008);
  public static final PgType TEXT = type(25, "text", VARIABLE, Form.TEXT, 1009);
  public static final PgType OID = type(26, "oid", 4, Form.OID, 1028);
  public static final PgType XID = type(28, "xid", 4, Form.OID, 1011);
  public static final PgType CID = type(29, "cid", 4, Form.OID, 1012);
  public static final PgType JSON = type(114, "json", VARIABLE, Form.JSON, 199);
  public static final PgType XML = type(142, "xml", VARIABLE, Form.TEXT, 143);
  public static final PgType NODE_TREE = type(194, "pg_node_tree", VARIABLE, Form.TEXT, 0);
  public static final PgType CIDR = type(650, "cidr", VARIABLE, Form.INET, 651);
  public static final PgType FLOAT4 = type(700, "float4", "real", 4, Form.FLOAT4, 1021);
  public static final PgType FLOAT8 = type(701, "float8", "double precision", 8, Form.FLOAT8, 1022);
  public static final PgType UNKNOWN = type(705, "unknown", -2, Form.TEXT, 0);
  public static final PgType MACADDR = type(829, "macaddr", 6, Form.MACADDR, 1040);
  public static final PgType INET = type(869, "inet", VARIABLE, Form.INET, 1041);
  public static final PgType ACLITEM = type(1033, "aclitem", 16, Form.TEXT, 1034);
  public static final PgType BPCHAR = type(1042, "bpchar", "character", VARIABLE, Form.TEXT, 1014);
  public static final PgType VARCHAR =
      type(1043, "varchar", "character varying", VARIABLE, Form.TEXT, 1015);
  public static final PgType DATE = type(1082, "date", 4, Form.DATE, 1182);
  public static final PgType TIME =
      type(1083, "time", "time without time zone", 8, Form.TIME, 1183);
  public static final PgType TIMESTAMP =
      type(1114, "timestamp", "timestamp without time zone", 8, Form.TIMESTAMP, 1115);
  public static final PgType TIMESTAMPTZ =
      type(1184, "timestamptz", "timestamp with time zone", 8, Form.TIMESTAMPTZ, 1185);
  public static final PgType INTERVAL = type(1186, "interval", 16, Form.INTERVAL, 1187);
  public static final PgType TIMETZ =
      type(1266, "timetz", "time with time zone", 12, Form.TIMETZ, 1270);
  public static final PgType NUMERIC = type(1700, "numeric", VARIABLE, Form.NUMERIC, 1231);
  public static final PgType REGCLASS = type(2205, "regclass", 4, Form.OID, 2210);
  public static final PgType REGTYPE = type(2206, "regtype", 4, Form.OID, 2211);
  public static final PgType VOID = type(2278, "void", 4, Form.TEXT, 0);
  public static final PgType UUID = type(2950, "uuid", 16, Form.UUID, 2951);
  public static final PgType JSONB = type(3802, "jsonb", VARIABLE, Form.JSONB, 3807);
  public static final PgType REGNAMESPACE = type(4089, "regnamespace", 4, Form.OID, 4090);
  public static final PgType REGROLE = type(4096, "regrole", 4, Form.OID, 4097);

  public static final PgType INT2VECTOR = vector(22, "int2vector", INT2, 1006);
  public static final PgType OIDVECTOR = vector(30, "oidvector", OID, 1013);

  private final int oid;
  private final String name;
  private final String sqlName;
  private final int byteSize;
  private final Form form;
  private final @Nullable PgType elementType;
  private @Nullable PgType arrayType; // set before anybody sees this

  private PgType(
      int oid, String name, String sqlName, int byteSize, Form form, @Nullable PgType elementType) {
    this.oid = oid;
    this.name = name;
    this.sqlName = sqlName;
    this.byteSize = byteSize;
    this.form = form;
    this.elementType = elementType;
    BY_OID.put(oid, this);
  }

  private static PgType type(int oid, String name, int byteSize, Form form, int arrayOid) {
    return type(oid, name, name, byteSize, form, arrayOid);
  }

  private static PgType type(
      int oid, String name, String sqlName, int byteSize, Form form, int arrayOid) {
    return withArray(new PgType(oid, name, sqlName, byteSize, form, null), arrayOid);
  }

  private static PgType vector(int oid, String name, PgType elementType, int arrayOid) {
    return withArray(new PgType(oid, name, name, VARIABLE, Form.VECTOR, elementType), arrayOid);
  }

  private static PgType withArray(PgType type, int arrayOid) {
    if (arrayOid != 0) {
      type.arrayType =
          new PgType(arrayOid, '_' + type.name, type.sqlName + "[]", VARIABLE, Form.ARRAY, type);
    }
    return type;
  }

  /// All of them.
  public static Collection<PgType> all() {
    return Collections.unmodifiableCollection(BY_OID.values());
  }

  /// The type with this number, or null if we know none.
  public static @Nullable PgType ofOid(int oid) {
    return BY_OID.get(oid);
  }

  /// What a column of SQLite is announced as, by the type in its declaration.
  public static PgType ofDeclared(@Nullable String declaration) {
    return TypeNames.ofDeclared(declaration);
  }

  /// The type that a cast of PostgreSQL's SQL names, as `int4`, `text[]`, `numeric(10, 2)` or
  /// `timestamp with time zone`; null if we know none.
  public static @Nullable PgType ofName(String name) {
    return TypeNames.ofName(name);
  }

  /// The number by which clients know it.
  public int oid() {
    return oid;
  }

  /// As in `pg_type`: `int8`, `_text`.
  public String name() {
    return name;
  }

  /// As `format_type` and messages have it: `bigint`, `text[]`.
  public String sqlName() {
    return sqlName;
  }

  /// The bytes of a value in binary; -1 if they vary, -2 if a zero byte ends them.
  public int byteSize() {
    return byteSize;
  }

  /// The type of arrays of this, or null if there is none.
  public @Nullable PgType arrayType() {
    return arrayType;
  }

  /// What this is an array or a vector of, or null if it is none.
  public @Nullable PgType elementType() {
    return elementType;
  }

  Form form() {
    return form;
  }

  @Override
  public String toString() {
    return name;
  }
}
