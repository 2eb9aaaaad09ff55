package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Deadline;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests DDL statements that change the replicated schema of the cluster.
class ClusterTablesTest {
  private final PostgresNode node = new PostgresNode();

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "CREATE TABLE note (id INTEGER PRIMARY KEY), C CREATE TABLE",
    "CREATE TABLE note AS SELECT 1 AS id, C CREATE TABLE AS"
  })
  void warnsOfLocalTableIfDdlDoesNotReplicate(String sql, String completion) {
    try (WireClient client = WireClient.logIn(node.port(), "admin");
        WireClient writer = WireClient.logIn(node.port(), "write")) {
      assertThat(writer.query(sql)).containsExactly("E 42501", "Z I");

      assertThat(client.query(sql)).containsExactly("N 01000", completion, "Z I");

      assertThat(client.query("SELECT max(id) FROM note")).contains("C SELECT 1");
    }
  }

  @Test
  void createsReplicatedTablesWithPostgresTypes() {
    node.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    try (WireClient client = WireClient.logIn(node.port(), "admin");
        WireClient writer = WireClient.logIn(node.port(), "write")) {
      assertThat(
              client.query(
                  "CREATE TABLE guest (id BIGINT PRIMARY KEY NOT NULL,"
                      + " name VARCHAR(20), seen TIMESTAMPTZ)"))
          .containsExactly("C CREATE TABLE", "Z I");
      assertThat(
              client.query(
                  "BEGIN; ALTER TABLE guest ADD COLUMN stars INTEGER;"
                      + " INSERT INTO guest (id, name, stars) VALUES (1, 'Ida', 5); COMMIT"))
          .contains("C ALTER TABLE", "C COMMIT");
      assertThat(writer.query("SELECT name, stars FROM guest")).contains("D(Ida, 5)");
      assertThat(writer.query("ALTER TABLE guest DROP COLUMN stars"))
          .containsExactly("E 42501", "Z I");
      assertThat(client.query("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"))
          .contains("D(guest)", "C SELECT 1");
      assertThat(node.store().hiddenSchemaStats().tables()).containsExactly("guest");
      assertThat(client.query("CREATE TABLE loose (name TEXT)"))
          .containsExactly("N 01000", "C CREATE TABLE", "Z I");
      assertThat(client.query("ALTER TABLE loose RENAME TO free"))
          .containsExactly("C ALTER TABLE", "Z I");
      assertThat(client.query("DROP TABLE guest")).containsExactly("C DROP TABLE", "Z I");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ALTER TABLE guest RENAME COLUMN missing TO name     | 42703
          ALTER TABLE guest RENAME COLUMN id TO name          | 42701
          ALTER TABLE guest RENAME TO ofFile                  | 42P07
          ALTER TABLE guest RENAME CONSTRAINT missing TO k    | 42704
          ALTER INDEX missing RENAME TO k                     | 42704
          ALTER TABLE guest DROP CONSTRAINT guest_pkey        | 0A000
          CREATE TEMPORARY TABLE seat (id INT)                | 0A000
          CREATE TABLE guest (id INT PRIMARY KEY)             | 42P07
          CREATE INDEX guest_name ON guest (name)             | 42P07
          ALTER TABLE guest ADD COLUMN name TEXT              | 42701
          ALTER TABLE guest ADD PRIMARY KEY (name)            | 42P16
          ALTER TABLE guest DROP COLUMN missing               | 42703
          ALTER TABLE guest DROP CONSTRAINT missing           | 42704
          ALTER TABLE missing ADD COLUMN name TEXT            | 42P01
          CREATE INDEX i ON missing (name)                    | 42P01
          DROP TABLE missing                                  | 42P01
          CREATE TABLE t (id INT PRIMARY KEY, __vg_x TEXT)    | 42939
          ALTER TABLE guest ADD COLUMN stars INT NOT NULL     | 23502
          ALTER TABLE guest ADD UNIQUE (name)                 | 23505
          ALTER TABLE guest ADD CHECK (id > 1)                | 23514
          CREATE TABLE guest (id INT                          | 42601
          DROP TABLE ofFile                                   | 42501
          """)
  void rejectedDdlHasPostgresSqlState(String sql, String code) {
    node.store()
        .applySchema(Deadline.NONE, List.of("CREATE TABLE ofFile (id INTEGER PRIMARY KEY)"));
    node.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    try (WireClient client = WireClient.logIn(node.port(), "admin")) {
      client.query(
          "CREATE TABLE guest (id INT PRIMARY KEY, name TEXT);"
              + " CREATE INDEX guest_name ON guest (name);"
              + " INSERT INTO guest VALUES (1, 'Ida'), (2, 'Ida')");
      assertThat(client.query(sql)).containsExactly("E " + code, "Z I");
      assertThat(client.query("SELECT id FROM guest")).contains("C SELECT 2");
    }
  }

  /// pgjdbc prepares every statement.
  @Test
  void runsDdlAsPreparedStatement() {
    node.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    try (WireClient client = WireClient.logIn(node.port(), "admin")) {
      for (String statement :
          List.of(
              "CREATE TABLE note (id SERIAL PRIMARY KEY, a TEXT)",
              "ALTER TABLE note ALTER COLUMN a SET DEFAULT 'x', ADD COLUMN b TEXT",
              "DROP TABLE note CASCADE")) {
        assertThat(client.parse("", statement).describe('S', "").bind("").execute(0).syncAndRead())
            .noneMatch(response -> response.startsWith("E "));
      }
    }
  }

  /// Rails renames every object that it has named after a table.
  @Test
  void renamesObjectsAndDropsSeveralTablesAtOnce() {
    node.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    try (WireClient client = WireClient.logIn(node.port(), "admin")) {
      client.query(
          "CREATE TABLE guests (id BIGSERIAL PRIMARY KEY, name TEXT);"
              + " CREATE INDEX index_guests_on_name ON guests (name);"
              + " CREATE TABLE stays (id SERIAL PRIMARY KEY, guest BIGINT REFERENCES guests);"
              + " INSERT INTO guests VALUES (1, 'Ida'); INSERT INTO stays VALUES (1, 1)");
      for (String statement :
          List.of(
              "ALTER TABLE \"guests\" RENAME TO \"people\"",
              "ALTER INDEX \"guests_pkey\" RENAME TO \"people_pkey\"",
              "ALTER INDEX public.index_guests_on_name RENAME TO index_people_on_name",
              "ALTER TABLE people RENAME CONSTRAINT people_pkey TO people_key",
              "ALTER TABLE ONLY public.people RENAME name TO \"called\"")) {
        assertThat(client.query(statement))
            .as(statement)
            .containsExactly("C " + statement.substring(0, 11), "Z I");
      }
      assertThat(
              client.query(
                  "SELECT called, stays.id FROM people" + " JOIN stays ON guest = people.id"))
          .contains("D(Ida, 1)");
      assertThat(
              client.query("SELECT indexname FROM pg_indexes" + " WHERE indexname LIKE 'index%'"))
          .contains("D(index_people_on_name)");
      assertThat(
              client.query(
                  "SELECT conname FROM pg_constraint WHERE contype = 'p'"
                      + " AND conrelid = 'people'::regclass"))
          .contains("D(people_key)");
      assertThat(client.query("DROP TABLE IF EXISTS people, public.stays, none"))
          .containsExactly("C DROP TABLE", "Z I");
      assertThat(client.query("SELECT called FROM people")).containsExactly("E 42P01", "Z I");
      assertThat(client.query("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"))
          .contains("C SELECT 0");
    }
  }

  /// Migration tools record their changes in the same transaction.
  @Test
  void preparedStatementSeesUncommittedSchemaChanges() {
    node.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    try (WireClient client = WireClient.logIn(node.port(), "admin")) {
      client.query(
          "BEGIN; CREATE TABLE step (id SERIAL PRIMARY KEY, name TEXT NOT NULL,"
              + " position SERIAL)");
      String insert = "INSERT INTO step (name) VALUES ($1) RETURNING name";
      assertThat(client.parse("", insert).bind("", "first").execute(0).syncAndRead())
          .contains("D(first)");
      client.query("SAVEPOINT s; ALTER TABLE step ADD COLUMN at DATE DEFAULT '2026-01-02'");
      assertThat(
              client
                  .parse("", "SELECT at FROM step WHERE name = $1")
                  .describe('S', "")
                  .bind("", "first")
                  .execute(0)
                  .syncAndRead())
          .contains("T(at date)", "D(2026-01-02)");
      client.query("ROLLBACK TO s");
      assertThat(client.parse("", "SELECT at FROM step").syncAndRead()).contains("E 42703");
      client.query("ROLLBACK");
      assertThat(client.parse("", insert).syncAndRead()).contains("E 42P01");
    }
  }
}
