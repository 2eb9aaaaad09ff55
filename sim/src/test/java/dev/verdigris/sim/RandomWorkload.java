package dev.verdigris.sim;

import dev.verdigris.sim.Workload.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Generates random transactions on a few tables with few keys, so that nodes often write the same
/// row.
final class RandomWorkload {
  /// The migrated schema, which adds a column to `service` and the table `lease`.
  static final List<String> MIGRATED_SCHEMA =
      Stream.concat(
              Workload.SCHEMA.stream()
                  .map(table -> table.replace("  note TEXT\n", "  note TEXT,\n  zone TEXT\n")),
              Stream.of("CREATE TABLE lease (id INTEGER NOT NULL PRIMARY KEY, holder TEXT)"))
          .toList();

  /// A client-created table whose rows are all compared with the model.
  static final String JOURNAL =
      "CREATE TABLE IF NOT EXISTS journal (id INTEGER PRIMARY KEY, entry TEXT)";

  /// The journal entry that records a stale row in a newly created table.
  static final String STALE_ROW = "left behind";

  /// A table with few distinct unique values, so that nodes often conflict. Each insert is also
  /// recorded in [#JOURNAL].
  private static final String MEMBER =
      "CREATE TABLE IF NOT EXISTS member (id INTEGER PRIMARY KEY"
          + ", entry INTEGER NOT NULL, email TEXT UNIQUE, login TEXT NOT NULL UNIQUE)";

  private static final List<String> TYPES =
      List.of(
          "TEXT",
          "INTEGER",
          "REAL DEFAULT 2",
          "AS (c0)",
          "TEXT UNIQUE",
          "INTEGER REFERENCES made0 ON DELETE CASCADE",
          "INTEGER REFERENCES made1 ON DELETE SET NULL",
          "INTEGER REFERENCES made1");

  /// Client-created tables linked by foreign keys. They are never dropped, and their `ON DELETE`
  /// actions leave no orphans.
  private static final List<String> FOREIGN_KEYS =
      List.of(
          "CREATE TABLE IF NOT EXISTS owner (id INTEGER PRIMARY KEY, name TEXT)",
          "CREATE TABLE IF NOT EXISTS pet (id INTEGER PRIMARY KEY,"
              + " owner INTEGER NOT NULL REFERENCES owner ON DELETE CASCADE)",
          "CREATE TABLE IF NOT EXISTS toy (id INTEGER PRIMARY KEY,"
              + " pet INTEGER REFERENCES pet ON DELETE SET NULL)");

  /// The statements that precreate the DDL tables. They insert [#OWNERS] owners and one row that
  /// must disappear when its table is dropped. Foreign keys to `made1` stay pending until a client
  /// creates that table.
  static final List<String> PRECREATED_DDL =
      Stream.concat(
              Stream.of(
                  JOURNAL,
                  MEMBER,
                  "CREATE TABLE made0 (id INTEGER PRIMARY KEY, c0 TEXT, c1 TEXT)",
                  "INSERT INTO made0 VALUES (0, 'old', 'older')"),
              Stream.concat(
                  FOREIGN_KEYS.stream(), Stream.of("INSERT INTO owner (id) VALUES (0), (1), (2)")))
          .toList();

  private static final String CREATE_REFERENCING_TABLE =
      "CREATE TABLE IF NOT EXISTS made2" + " (id INTEGER PRIMARY KEY, c0 INTEGER REFERENCES made0)";

  private static final int OWNERS = 3;

  /// Owners with this ID or higher are never deleted. Their pets and those pets' toys use the same
  /// ID.
  static final int FIRST_PERMANENT_OWNER = 1_000;

  private static final int SERVICES = 12;
  private static final int HOSTS = 3;
  private static final int TAGS = 4;
  private static final int PIECES_MAX = 8;
  private static final int EMAILS = 30;

  /// The kind of data that clients change concurrently on several nodes.
  private enum ConflictKind {
    MEMBERS,
    FOREIGN_KEYS,
    DEFINITIONS,
    CHECKS
  }

  private final RandomGenerator random;
  private List<ConflictKind> conflictKinds = List.of();
  private int lots;
  private int partitions;
  private int values;
  private String email = "";
  private int owner;
  private int ddlConflict;

  RandomWorkload(RandomGenerator random) {
    this.random = random;
  }

  /// Returns a transaction of one to three random steps.
  List<Sql> transaction() {
    var statements = new ArrayList<Sql>();
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count; i++) {
      statements.addAll(step());
    }
    return statements;
  }

  /// Returns a transaction that inserts `rows` rows that no other transaction touches.
  List<Sql> bulkInsert(int rows) {
    int lot = lots++;
    var statements = new ArrayList<Sql>(rows);
    for (int number = 0; number < rows; number++) {
      statements.add(
          Sql.of(
              "INSERT INTO piece (lot, number, body) VALUES (?, ?, ?)",
              lot,
              number,
              "piece " + number + " of lot " + lot));
    }
    return statements;
  }

  /// Returns a transaction that requires [#MIGRATED_SCHEMA].
  List<Sql> forMigratedSchema() {
    return List.of(
        Sql.of("UPDATE service SET zone = ? WHERE id >= ?", name(), random.nextInt(SERVICES)),
        Sql.of(
            "INSERT OR REPLACE INTO lease (id, holder) VALUES (?, ?)",
            random.nextInt(SERVICES),
            name()));
  }

  /// Returns at least one transaction per node to run during a partition. The transactions alter
  /// the same tables or write the same values.
  List<List<Sql>> duringPartition(int nodes) {
    conflictKinds = conflictKinds.isEmpty() ? conflictKinds(random) : conflictKinds;
    partitions++;
    int count = nodes + random.nextInt(nodes);
    var transactions = new ArrayList<List<Sql>>();
    ConflictKind conflictKind = conflictKinds.get(random.nextInt(conflictKinds.size()));
    while (transactions.size() < count) {
      transactions.add(
          random.nextInt(8) == 0
              ? transaction()
              : switch (conflictKind) {
                case MEMBERS -> transactions.isEmpty() ? member() : conflictingMember();
                // The node that deletes an owner does not recreate it.
                case FOREIGN_KEYS -> transactions.size() % nodes == 0 ? owner() : addPet();
                case DEFINITIONS -> definitions(transactions.isEmpty());
                case CHECKS ->
                    CheckWorkload.transaction(
                        random, partitions, transactions.size() % nodes, values++);
              });
    }
    return transactions;
  }

  /// Picks one or two kinds of conflict. Each table slows a run down, and many runs together cover
  /// all pairs.
  private static List<ConflictKind> conflictKinds(RandomGenerator random) {
    ConflictKind[] all = ConflictKind.values();
    return List.of(all[random.nextInt(all.length)], all[random.nextInt(all.length)]);
  }

  /// Returns DDL for a partitioned node. In each episode, the nodes either make random changes or
  /// conflict over one name.
  private List<Sql> definitions(boolean first) {
    ddlConflict = first ? random.nextInt(6) : ddlConflict;
    return switch (ddlConflict) {
      case 0 ->
          List.of(
              Sql.of(
                  "CREATE INDEX by_any ON "
                      + List.of("journal", "member", "owner").get(random.nextInt(3))
                      + "(id)"));
      case 1 -> first ? parent() : List.of(Sql.of(CREATE_REFERENCING_TABLE));
      default -> definition();
    };
  }

  /// Drops a table that other nodes concurrently reference, renames a referenced table, or renames
  /// a populated column.
  private List<Sql> parent() {
    return switch (random.nextInt(3)) {
      case 0 -> List.of(Sql.of("DROP TABLE made0"));
      case 1 ->
          List.of(Sql.of(CREATE_REFERENCING_TABLE), Sql.of("ALTER TABLE made0 RENAME TO made3"));
      default -> List.of(Sql.of("ALTER TABLE made0 RENAME COLUMN c0 TO c3"));
    };
  }

  /// Creates, alters or drops a table and writes to it. [#JOURNAL] is never dropped.
  private List<Sql> definition() {
    if (random.nextInt(6) == 0) {
      return List.of(
          Sql.of(JOURNAL),
          Sql.of("INSERT INTO journal (id, entry)" + " VALUES (?, ?)", values++, name()));
    }
    String table = "made" + random.nextInt(2);
    if (random.nextInt(6) == 0) {
      return recreateTable(table);
    }
    String column = "c" + random.nextInt(4);
    String type = TYPES.get(random.nextInt(TYPES.size()));
    var statements = new ArrayList<Sql>();
    String name = "made" + random.nextInt(2);
    int change = random.nextInt(16);
    statements.add(
        Sql.of(
            switch (change) {
              case 0, 1, 2, 3 ->
                  "CREATE TABLE IF NOT EXISTS "
                      + table
                      + " (id INTEGER PRIMARY KEY, "
                      + column
                      + " "
                      + type
                      + ")";
              case 4, 5, 6 -> "ALTER TABLE " + table + " ADD COLUMN " + column + " " + type;
              case 7 -> "ALTER TABLE " + table + " DROP COLUMN " + column;
              case 8, 9 -> "ALTER TABLE " + table + " ALTER " + column + " SET NOT NULL";
              case 10 -> "ALTER TABLE " + table + " ALTER " + column + " DROP NOT NULL";
              case 11 ->
                  "CREATE "
                      + (random.nextBoolean() ? "UNIQUE " : "")
                      + "INDEX IF NOT EXISTS by_"
                      + column
                      + " ON "
                      + table
                      + "("
                      + column
                      + ")";
              case 12 -> "DROP TABLE " + table;
              case 13 ->
                  "ALTER TABLE " + table + " RENAME COLUMN " + column + " TO c" + random.nextInt(4);
              default -> "ALTER TABLE " + table + " RENAME TO " + name;
            }));
    table = change > 13 ? name : table;
    String into = "INSERT OR REPLACE INTO " + table + " (id, " + column + ") VALUES (?, ";
    if (random.nextInt(4) == 0) {
      statements.add(Sql.of(into + "NULL)", random.nextInt(SERVICES)));
    } else if (random.nextBoolean()) {
      statements.add(
          Sql.of(
              into + "?)",
              random.nextInt(SERVICES),
              random.nextBoolean() ? name() : random.nextInt(SERVICES)));
    } else if (random.nextInt(4) == 0) {
      statements.add(Sql.of("DELETE FROM " + table + " WHERE id >= ?", random.nextInt(SERVICES)));
    }
    return statements;
  }

  /// Drops or renames a table, creates a new one with the same name, and records in [#JOURNAL] if
  /// the new table is not empty.
  private List<Sql> recreateTable(String table) {
    return List.of(
        Sql.of(
            random.nextBoolean()
                ? "DROP TABLE " + table
                : "ALTER TABLE " + table + " RENAME TO made" + random.nextInt(4)),
        Sql.of("CREATE TABLE " + table + " (id INTEGER PRIMARY KEY, c0 TEXT)"),
        Sql.of(JOURNAL),
        Sql.of(
            "INSERT INTO journal (id, entry) SELECT ?, '"
                + STALE_ROW
                + "' FROM "
                + table
                + " LIMIT 1",
            values++),
        Sql.of(
            "INSERT INTO " + table + " (id, c0) VALUES (?, ?)", random.nextInt(SERVICES), name()));
  }

  /// Returns one of four changes: insert a member with a generated key, assign a possibly duplicate
  /// email address, release the unique values that losing rows are waiting for, or move a losing
  /// row to a key that no node generates.
  private List<Sql> member() {
    int step = random.nextInt(6);
    if (step < 2) { // the transaction has either fewer or more rows than there are conflicts
      List<Sql> others = bulkInsert(step * PIECES_MAX);
      others.add(
          Sql.of(
              "UPDATE member SET email = 'free ' || id, login = 'free ' || id"
                  + " WHERE id IN (SELECT CAST(other_key AS INTEGER) FROM verdigris_conflicts"
                  + " WHERE table_name = 'member')"));
      return others;
    }
    if (step == 2) {
      return List.of(
          Sql.of(
              "UPDATE member SET id = -abs(id) WHERE id = (SELECT CAST(key AS"
                  + " INTEGER) FROM verdigris_conflicts WHERE table_name = 'member' LIMIT 1)"));
    }
    email = "email-" + random.nextInt(EMAILS);
    if (random.nextInt(4) == 0) {
      return List.of(
          Sql.of(
              "UPDATE member SET email = ? WHERE id = "
                  + "(SELECT id FROM member ORDER BY id LIMIT 1 OFFSET ?)",
              email,
              random.nextInt(EMAILS)));
    }
    return conflictingMember();
  }

  /// Inserts a member with the same email address as the previous one, and sometimes the same
  /// login.
  private List<Sql> conflictingMember() {
    int entry = values++;
    return List.of(
        Sql.of(JOURNAL),
        Sql.of(MEMBER),
        Sql.of("INSERT INTO journal (id, entry) VALUES (?, 'member')", entry),
        Sql.of(
            "INSERT INTO member (entry, email, login) VALUES (?, ?, ?)",
            entry,
            email,
            "login-" + entry / 3));
  }

  /// Deletes an owner to which other nodes concurrently add pets, or creates one.
  private List<Sql> owner() {
    owner = random.nextInt(OWNERS);
    if (random.nextInt(4) == 0) {
      return addPet();
    }
    var statements = new ArrayList<>(FOREIGN_KEYS.stream().map(Sql::of).toList());
    statements.add(Sql.of("DELETE FROM owner WHERE id = ?", owner));
    return statements;
  }

  /// Adds a pet with a toy to the owner that [#owner] last selected.
  private List<Sql> addPet() {
    var statements = new ArrayList<>(FOREIGN_KEYS.stream().map(Sql::of).toList());
    int pet = random.nextInt(SERVICES);
    statements.add(Sql.of("INSERT OR IGNORE INTO owner (id, name) VALUES (?, ?)", owner, name()));
    statements.add(Sql.of("INSERT INTO owner (id) VALUES (?)", FIRST_PERMANENT_OWNER + values++));
    statements.add(
        Sql.of(
            "INSERT INTO pet (id, owner) VALUES (?, ?)"
                + " ON CONFLICT (id) DO UPDATE SET owner = excluded.owner",
            pet,
            owner));
    statements.add(
        Sql.of(
            "INSERT OR REPLACE INTO toy (id, pet) VALUES (?, ?)", random.nextInt(SERVICES), pet));
    return statements;
  }

  /// Returns the transaction that runs just after a partition heals, before earlier writes have
  /// replicated. It gives every permanent owner a permanent pet.
  List<Sql> afterPartition() {
    return !conflictKinds.contains(ConflictKind.FOREIGN_KEYS)
        ? List.of()
        : List.of(
            Sql.of(
                "INSERT OR IGNORE INTO pet (id, owner) SELECT id, id FROM owner" + " WHERE id >= ?",
                FIRST_PERMANENT_OWNER),
            Sql.of(
                "INSERT OR IGNORE INTO toy (id, pet) SELECT id, id FROM pet" + " WHERE id >= ?",
                FIRST_PERMANENT_OWNER));
  }

  private List<Sql> step() {
    int id = random.nextInt(SERVICES);
    String host = "host-" + random.nextInt(HOSTS);
    String tag = "tag-" + random.nextInt(TAGS);
    return switch (random.nextInt(10)) {
      case 0, 1 ->
          List.of(
              Sql.of(
                  "INSERT INTO service (id, name, port) VALUES (?, ?, ?)"
                      + " ON CONFLICT (id) DO UPDATE SET name = excluded.name",
                  id,
                  name(),
                  port()));
      case 2 ->
          List.of(
              Sql.of(
                  "INSERT OR REPLACE INTO service (id, name, port, note)" + " VALUES (?, ?, ?, ?)",
                  id,
                  name(),
                  port(),
                  "replaced " + values++));
      case 3, 4 -> List.of(Sql.of("UPDATE service SET port = ? WHERE id = ?", port(), id));
      case 5 ->
          List.of(
              Sql.of(
                  "UPDATE service SET name = ?, note = ? WHERE id >= ?",
                  name(),
                  "note " + values++,
                  SERVICES / 2));
      case 6 -> List.of(Sql.of("DELETE FROM service WHERE id = ?", id));
      case 7 -> List.of(Sql.of("INSERT OR IGNORE INTO tag (host, tag) VALUES (?, ?)", host, tag));
      case 8 -> List.of(Sql.of("DELETE FROM tag WHERE host = ? AND tag = ?", host, tag));
      default -> bulkInsert(1 + random.nextInt(PIECES_MAX));
    };
  }

  /// Returns one of a few ports, so that nodes sometimes write the same value concurrently.
  private int port() {
    return 8_000 + random.nextInt(3);
  }

  private String name() {
    return "name-" + values++;
  }
}
