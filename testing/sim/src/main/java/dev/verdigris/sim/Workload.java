package dev.verdigris.sim;

import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Random transactions over a few tables with few keys, so that nodes often write the same row.
final class Workload {
  /// One statement and the values bound to it.
  record Sql(String text, List<SqlValue> values) {
    static Sql of(String text, Object... values) {
      var bound = new ArrayList<SqlValue>(values.length);
      for (Object value : values) {
        bound.add(
            value instanceof Number number
                ? SqlValue.of(number.longValue())
                : SqlValue.of(value.toString()));
      }
      return new Sql(text, List.copyOf(bound));
    }
  }

  /// `piece` is written once per row and never again: it shows transactions that arrive in parts.
  static final List<String> SCHEMA =
      List.of(
          """
          CREATE TABLE service (
            id INTEGER NOT NULL PRIMARY KEY,
            name TEXT NOT NULL DEFAULT '',
            port INTEGER,
            note TEXT
          )\
          """,
          """
          CREATE TABLE tag (
            host TEXT NOT NULL,
            tag TEXT NOT NULL,
            PRIMARY KEY (host, tag)
          )\
          """,
          """
          CREATE TABLE piece (
            lot INTEGER NOT NULL,
            number INTEGER NOT NULL,
            body TEXT,
            PRIMARY KEY (lot, number)
          )\
          """);

  /// What the schema becomes: `service` has one column more, and `lease` is new.
  static final List<String> SCHEMA_LATER =
      Stream.concat(
              SCHEMA.stream()
                  .map(table -> table.replace("  note TEXT\n", "  note TEXT,\n  zone TEXT\n")),
              Stream.of("CREATE TABLE lease (id INTEGER NOT NULL PRIMARY KEY, holder TEXT)"))
          .toList();

  /// The table of clients whose rows are all compared.
  private static final String JOURNAL =
      "CREATE TABLE IF NOT EXISTS journal (id INTEGER PRIMARY KEY, entry TEXT)";

  /// What is noted of a row that a new table must not have.
  static final String LEFT_BEHIND = "left behind";

  /// Its values are few, so that nodes often write the same one. Who makes a member notes that in
  /// [#JOURNAL].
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

  /// Tables of clients whose rows refer to each other; nobody drops them. No row can stay without
  /// its parent.
  private static final List<String> FAMILY =
      List.of(
          "CREATE TABLE IF NOT EXISTS owner (id INTEGER PRIMARY KEY, name TEXT)",
          "CREATE TABLE IF NOT EXISTS pet (id INTEGER PRIMARY KEY,"
              + " owner INTEGER NOT NULL REFERENCES owner ON DELETE CASCADE)",
          "CREATE TABLE IF NOT EXISTS toy (id INTEGER PRIMARY KEY,"
              + " pet INTEGER REFERENCES pet ON DELETE SET NULL)");

  /// What all of them find if they need not make it. There are [#OWNERS] owners and a row that
  /// goes with its table, and references to `made1` wait until somebody makes it.
  static final List<String> CLIENTS_TABLES =
      Stream.concat(
              Stream.of(
                  JOURNAL,
                  MEMBER,
                  "CREATE TABLE made0 (id INTEGER PRIMARY KEY, c0 TEXT, c1 TEXT)",
                  "INSERT INTO made0 VALUES (0, 'old', 'older')"),
              Stream.concat(
                  FAMILY.stream(), Stream.of("INSERT INTO owner (id) VALUES (0), (1), (2)")))
          .toList();

  private static final String REFERRING =
      "CREATE TABLE IF NOT EXISTS made2" + " (id INTEGER PRIMARY KEY, c0 INTEGER REFERENCES made0)";

  private static final int OWNERS = 3;

  /// Owners from this one on are never deleted. Their pets, and toys of these, have the same
  /// numbers.
  static final int KEEPERS = 1_000;

  private static final int SERVICES = 12;
  private static final int HOSTS = 3;
  private static final int TAGS = 4;
  private static final int PIECES_MAX = 8;
  private static final int EMAILS = 30;

  /// What clients change at several nodes at once.
  private enum Subject {
    MEMBERS,
    FAMILY,
    DEFINITIONS
  }

  private final RandomGenerator random;
  private List<Subject> subjects = List.of();
  private int lots;
  private int values;
  private String email = "";
  private int owner;
  private int quarrel;

  Workload(RandomGenerator random) {
    this.random = random;
  }

  /// One to three random statements.
  List<Sql> transaction() {
    var statements = new ArrayList<Sql>();
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count; i++) {
      statements.addAll(step());
    }
    return statements;
  }

  /// A transaction of so many rows that have nothing to do with any other.
  List<Sql> lot(int rows) {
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

  /// A transaction that only [#SCHEMA_LATER] has room for.
  List<Sql> later() {
    return List.of(
        Sql.of("UPDATE service SET zone = ? WHERE id >= ?", name(), random.nextInt(SERVICES)),
        Sql.of(
            "INSERT OR REPLACE INTO lease (id, holder) VALUES (?, ?)",
            random.nextInt(SERVICES),
            name()));
  }

  /// What clients of nodes do that do not hear each other, one transaction for each node and
  /// perhaps more: they change the same tables, or write the same values.
  List<List<Sql>> apart(int nodes) {
    subjects = subjects.isEmpty() ? subjects(random) : subjects;
    int count = nodes + random.nextInt(nodes);
    var transactions = new ArrayList<List<Sql>>();
    Subject subject = subjects.get(random.nextInt(subjects.size()));
    while (transactions.size() < count) {
      transactions.add(
          random.nextInt(8) == 0
              ? transaction()
              : switch (subject) {
                case MEMBERS -> transactions.isEmpty() ? member() : rival();
                // Who deletes an owner does not make it again.
                case FAMILY -> transactions.size() % nodes == 0 ? owner() : family();
                case DEFINITIONS -> definitions(transactions.isEmpty());
              });
    }
    return transactions;
  }

  /// One or two of them, as each table costs time: a run has few, and many runs have all pairs.
  private static List<Subject> subjects(RandomGenerator random) {
    Subject[] all = Subject.values();
    return List.of(all[random.nextInt(all.length)], all[random.nextInt(all.length)]);
  }

  /// Nodes that are apart change anything, or all have to do with one name.
  private List<Sql> definitions(boolean first) {
    quarrel = first ? random.nextInt(6) : quarrel;
    return switch (quarrel) {
      case 0 ->
          List.of(
              Sql.of(
                  "CREATE INDEX by_any ON "
                      + List.of("journal", "member", "owner").get(random.nextInt(3))
                      + "(id)"));
      case 1 -> first ? parent() : List.of(Sql.of(REFERRING));
      default -> definition();
    };
  }

  /// Drops a table to which others refer meanwhile, renames one to which one refers, or renames a
  /// column that has values.
  private List<Sql> parent() {
    return switch (random.nextInt(3)) {
      case 0 -> List.of(Sql.of("DROP TABLE made0"));
      case 1 -> List.of(Sql.of(REFERRING), Sql.of("ALTER TABLE made0 RENAME TO made3"));
      default -> List.of(Sql.of("ALTER TABLE made0 RENAME COLUMN c0 TO c3"));
    };
  }

  /// Makes, changes or drops tables, and writes to them. Nobody drops [#JOURNAL].
  private List<Sql> definition() {
    if (random.nextInt(6) == 0) {
      return List.of(
          Sql.of(JOURNAL),
          Sql.of("INSERT INTO journal (id, entry)" + " VALUES (?, ?)", values++, name()));
    }
    String table = "made" + random.nextInt(2);
    if (random.nextInt(6) == 0) {
      return anew(table);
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

  /// Makes a table where another one was dropped or got another name, and notes in [#JOURNAL] if
  /// it does not begin empty.
  private List<Sql> anew(String table) {
    return List.of(
        Sql.of(
            random.nextBoolean()
                ? "DROP TABLE " + table
                : "ALTER TABLE " + table + " RENAME TO made" + random.nextInt(4)),
        Sql.of("CREATE TABLE " + table + " (id INTEGER PRIMARY KEY, c0 TEXT)"),
        Sql.of(JOURNAL),
        Sql.of(
            "INSERT INTO journal (id, entry) SELECT ?, '"
                + LEFT_BEHIND
                + "' FROM "
                + table
                + " LIMIT 1",
            values++),
        Sql.of(
            "INSERT INTO " + table + " (id, c0) VALUES (?, ?)", random.nextInt(SERVICES), name()));
  }

  /// Makes a member with a key that the node picks, gives one another's address, has those that
  /// others wait for let go of what they have, or gives one who waits a key that no node picks.
  private List<Sql> member() {
    int step = random.nextInt(6);
    if (step < 2) { // by a transaction with fewer rows than conflicts, or with more
      List<Sql> others = lot(step * PIECES_MAX);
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
    return rival();
  }

  /// Makes a member that has the address of the one before, and perhaps its name.
  private List<Sql> rival() {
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

  /// Deletes an owner, whom others give pets meanwhile, or makes one.
  private List<Sql> owner() {
    owner = random.nextInt(OWNERS);
    if (random.nextInt(4) == 0) {
      return family();
    }
    var statements = new ArrayList<>(FAMILY.stream().map(Sql::of).toList());
    statements.add(Sql.of("DELETE FROM owner WHERE id = ?", owner));
    return statements;
  }

  /// Gives the owner of whom [#owner] was about a pet, which has a toy.
  private List<Sql> family() {
    var statements = new ArrayList<>(FAMILY.stream().map(Sql::of).toList());
    int pet = random.nextInt(SERVICES);
    statements.add(Sql.of("INSERT OR IGNORE INTO owner (id, name) VALUES (?, ?)", owner, name()));
    statements.add(Sql.of("INSERT INTO owner (id) VALUES (?)", KEEPERS + values++));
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

  /// What is written as nodes hear each other again, before they have heard of what was written
  /// until then: each owner whom nobody deletes gets a pet that nobody takes away.
  List<Sql> meeting() {
    return !subjects.contains(Subject.FAMILY)
        ? List.of()
        : List.of(
            Sql.of(
                "INSERT OR IGNORE INTO pet (id, owner) SELECT id, id FROM owner" + " WHERE id >= ?",
                KEEPERS),
            Sql.of(
                "INSERT OR IGNORE INTO toy (id, pet) SELECT id, id FROM pet" + " WHERE id >= ?",
                KEEPERS));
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
      default -> lot(1 + random.nextInt(PIECES_MAX));
    };
  }

  /// Few ports, so that two nodes sometimes write the same value at once.
  private int port() {
    return 8_000 + random.nextInt(3);
  }

  private String name() {
    return "name-" + values++;
  }
}
