package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.catalog.SchemaReader.Item;
import dev.verdigris.postgres.sql.schema.Sequences;
import dev.verdigris.postgres.sql.schema.UserTypes;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Reads the schemas, enum types and sequences that clients have created, which are stored as empty tables.
final class UserObjects {
  private static final long PUBLIC_OID = 2200;

  /// A value above all keys generated so far, which consist of the seconds since 2026 and 22 more
  /// bits. It is the first key of the day after tomorrow, which allows for clock differences.
  private static final String KEY_MAX =
      "((unixepoch('now', 'start of day', '+2 days') - unixepoch('2026-01-01')) << 22)";

  private final Map<String, Long> schemas = new HashMap<>(Map.of(ObjectName.PUBLIC, PUBLIC_OID));

  /// The enum types, and the OIDs of their array types, by case-folded stored name.
  private final Map<String, ColumnType> enums = new HashMap<>();

  private final Map<String, Long> enumArrays = new HashMap<>();

  UserObjects(List<Item> items, Oids oids, Staging staging) {
    for (Item item : items) {
      if (UserTypes.isSchemaTable(item.name())) {
        String name = UserTypes.schemaName(item.name());
        schemas.put(name, oids.assign("schema", name));
        staging.add("namespace", schemas.get(name), name);
      }
    }
    for (Item item : items) {
      if (UserTypes.isEnumTable(item.name())
          && item.sql() != null
          && TableDefinition.parsed(item.sql()) instanceof CreateTable table) {
        addEnum(UserTypes.enumName(item.name()), UserTypes.labels(table), oids, staging);
      }
      if (Sequences.isSequenceTable(item.name())
          && item.sql() != null
          && TableDefinition.parsed(item.sql()) instanceof CreateTable table) {
        addSequence(name(Sequences.name(item.name())), Sequences.increment(table), oids, staging);
      }
    }
  }

  /// Returns whether a table represents a schema, a type or a sequence.
  static boolean isRepresentation(String table) {
    return UserTypes.isSchemaTable(table)
        || UserTypes.isEnumTable(table)
        || Sequences.isSequenceTable(table);
  }

  /// Other nodes also generate values, so the last value is reported as an upper bound.
  private void addSequence(ObjectName name, long increment, Oids oids, Staging staging) {
    String last = "SELECT " + KEY_MAX + " * " + increment;
    staging.add(
        "sequence",
        oids.assign("relation", name.qualified()),
        schemaOid(name),
        name.name(),
        PgType.INT8.oid(),
        increment,
        null,
        null,
        null,
        Style.all(_ -> last));
  }

  private void addEnum(String stored, List<UserTypes.Label> labels, Oids oids, Staging staging) {
    ObjectName name = name(stored);
    long oid = oids.assign("type", stored);
    long array = oids.assign("array", stored);
    enums.put(Name.folded(stored), new ColumnType(oid, -1, name, false));
    enumArrays.put(Name.folded(stored), array);
    staging.add(
        "enum_", oid, array, schemaOid(name), name.name(), Style.all(style -> style.name(name)));
    for (int i = 0; i < labels.size(); i++) {
      staging.add(
          "label",
          oids.assign("label", stored + ' ' + labels.get(i).text()),
          oid,
          labels.get(i).position().toPlainString(),
          labels.get(i).text());
    }
  }

  /// Splits a stored name, which starts with its schema unless that is `public`.
  ObjectName name(String stored) {
    int dot = stored.indexOf('.');
    return dot > 0 && schemas.containsKey(stored.substring(0, dot))
        ? new ObjectName(stored.substring(0, dot), stored.substring(dot + 1))
        : new ObjectName(ObjectName.PUBLIC, stored);
  }

  long schemaOid(ObjectName name) {
    return schemas.getOrDefault(name.schema(), PUBLIC_OID);
  }

  /// @param declaration the declared type in SQLite; empty if there is none
  ColumnType type(String declaration) {
    boolean isArray = declaration.endsWith("]");
    String name = Name.folded(Objects.requireNonNullElse(UserTypes.ofDeclaration(declaration), ""));
    ColumnType type = enums.get(name);
    if (type == null) {
      return ColumnType.of(declaration);
    }
    return isArray
        ? new ColumnType(enumArrays.getOrDefault(name, 0L), -1, type.userType(), true)
        : type;
  }
}
