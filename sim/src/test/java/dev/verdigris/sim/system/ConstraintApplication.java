package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// Writes tables with unique constraints and foreign keys from any host, so that merges violate them.
final class ConstraintApplication {
  private static final int KEYS = 4;
  private static final int UNIQUE_VALUES = 6;

  private final Clients clients;
  private final TrackedTable member;
  private final List<TrackedTable> family;

  ConstraintApplication(Clients clients) {
    this.clients = clients;
    member =
        new TrackedTable(
            "member",
            "id",
            Map.of(
                "name",
                "name",
                "email",
                Rows.writtenValue("member", "email"),
                "login",
                "iif(%1$s GLOB 'l[0-9]', %1$s, NULL)"
                    .formatted(Rows.writtenValue("member", "login"))));
    family =
        List.of(
            new TrackedTable("owner", "id", Map.of("name", "name")),
            new TrackedTable("pet", "id", Map.of("name", "name", "owner", "owner")),
            new TrackedTable("toy", "id", Map.of("name", "name", "pet", "pet")));
    clients.track(member);
    family.forEach(clients::track);
  }

  static List<String> tables(RandomGenerator random) {
    String onConflict =
        Choices.anyOf(List.of("", " ON CONFLICT IGNORE", " ON CONFLICT REPLACE"), random);
    String onDelete = Choices.anyOf(List.of("CASCADE", "SET NULL", "NO ACTION"), random);
    return List.of(
        "CREATE TABLE member (id INTEGER PRIMARY KEY NOT NULL, name TEXT, email TEXT UNIQUE%s, login TEXT NOT NULL UNIQUE)"
            .formatted(onConflict),
        "CREATE TABLE owner (id INTEGER PRIMARY KEY NOT NULL, name TEXT)",
        "CREATE TABLE pet (id INTEGER PRIMARY KEY NOT NULL, name TEXT, owner INTEGER REFERENCES"
            + " owner ON DELETE CASCADE)",
        "CREATE TABLE toy (id INTEGER PRIMARY KEY NOT NULL, name TEXT, pet INTEGER REFERENCES pet ON DELETE %s)"
            .formatted(onDelete));
  }

  void write(Endpoint node, RandomGenerator random) {
    boolean isMember = random.nextBoolean();
    List<String> statements =
        isMember ? List.of(memberStatement(node, random)) : familyStatements(random);
    clients.recordChanges(
        node, isMember ? List.of(member) : family, () -> clients.execute(node, statements));
  }

  /// Never writes the value that a cell has, because the rows would not show whether that counts as a write.
  private String memberStatement(Endpoint node, RandomGenerator random) {
    int key = random.nextInt(2 * KEYS);
    Rows rows = member.read(node);
    String email = "e" + random.nextInt(UNIQUE_VALUES);
    if (!rows.byKey().containsKey("" + key)) {
      return "INSERT INTO member VALUES (%d, '%s', '%s', 'l%d')"
          .formatted(key, clients.newValue(), email, random.nextInt(UNIQUE_VALUES));
    }
    if (random.nextInt(3) == 0) {
      return "DELETE FROM member WHERE id = " + key;
    }
    return random.nextBoolean() || email.equals(rows.row("" + key).get("email"))
        ? "UPDATE member SET name = '%s' WHERE id = %d".formatted(clients.newValue(), key)
        : "UPDATE member SET email = '%s' WHERE id = %d".formatted(email, key);
  }

  private List<String> familyStatements(RandomGenerator random) {
    int owner = random.nextInt(KEYS / 2);
    int pet = random.nextInt(KEYS);
    String name = clients.newValue();
    String addToy =
        "INSERT INTO toy VALUES (%d, '%s', %d) ON CONFLICT DO UPDATE SET pet = excluded.pet"
            .formatted(random.nextInt(KEYS), name, pet);
    return switch (random.nextInt(6)) {
      case 0 -> List.of("DELETE FROM owner WHERE id = " + owner);
      case 1 -> List.of("DELETE FROM pet WHERE id = " + pet);
      case 2 -> List.of("UPDATE pet SET name = '%s' WHERE id = %d".formatted(name, pet));
      case 3 -> List.of(addToy);
      default ->
          List.of(
              "INSERT OR IGNORE INTO owner VALUES (%d, '%s')".formatted(owner, name),
              "INSERT INTO pet VALUES (%d, '%s', %d) ON CONFLICT DO UPDATE SET owner = excluded.owner"
                  .formatted(pet, name, owner),
              addToy);
    };
  }
}
