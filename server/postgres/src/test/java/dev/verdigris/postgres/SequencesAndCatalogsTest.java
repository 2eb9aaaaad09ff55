package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests sequences, and the parts of the catalogs that depend on the session.
class SequencesAndCatalogsTest {
  private static final PostgresNode NODE = new PostgresNode();

  private final WireClient client = WireClient.logIn(NODE.port(), "admin");

  @BeforeEach
  void usePostgresDialect() {
    NODE.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    query("SET verdigris.dialect = postgres");
  }

  @AfterEach
  void closeClient() {
    client.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  /// Returns the rows of statements that must succeed.
  private List<String> query(String sql) {
    List<String> responses = client.query(sql);
    assertThat(responses).as(sql).noneMatch(response -> response.startsWith("E"));
    return responses.stream()
        .filter(response -> response.startsWith("D("))
        .map(row -> row.substring(2, row.length() - 1))
        .toList();
  }

  private long number(String sql) {
    return Long.parseLong(query(sql).getFirst());
  }

  @Test
  void nextvalReservesBlocksThatDoNotOverlap() {
    query("create sequence Invoice_SEQ start with 1 increment by 50");
    long first = number("select nextval('Invoice_SEQ')");
    long second = number("select nextval('public.invoice_seq'::regclass)");
    assertThat(second - first).isGreaterThanOrEqualTo(50);
    // The fixture's clock is not the system clock, from which the last value is derived.
    long seconds =
        Duration.between(Instant.parse("2026-01-01T00:00:00Z"), Instant.now()).toSeconds();
    assertThat(number("SELECT last_value FROM public.invoice_seq"))
        .isGreaterThan((seconds << 22) * 50);
    assertThat(query("SELECT increment_by FROM pg_sequences WHERE sequencename = 'invoice_seq'"))
        .containsExactly("50");
    query("DROP SEQUENCE invoice_seq");
    assertThat(client.query("SELECT nextval('invoice_seq')").getFirst()).contains("42P01");
  }

  @Test
  void sequenceOfSerialColumnReportsLargestKey() {
    query("CREATE TABLE ticket (id serial PRIMARY KEY)");
    assertThat(query("SELECT is_called FROM ticket_id_seq")).containsExactly("f");
    long key = number("INSERT INTO ticket VALUES (nextval('ticket_id_seq')) RETURNING id");
    assertThat(number("SELECT last_value FROM ticket_id_seq")).isEqualTo(key);
  }

  @Test
  void catalogsShowUncommittedTablesOnlyToTheirTransaction() {
    String count = "SELECT count(*) FROM pg_class WHERE relname = 'draft'";
    query("BEGIN; CREATE TABLE draft (id bigint PRIMARY KEY)");
    assertThat(number(count)).isEqualTo(1);
    try (WireClient other = WireClient.logIn(NODE.port(), "admin")) {
      assertThat(other.query(count)).contains("D(0)");
    }
    query("ROLLBACK");
    assertThat(number(count)).isZero();
  }

  @Test
  void catalogsListUnquotedNamesInLowercase() {
    query("create table Client (Id bigint PRIMARY KEY, \"fullName\" TEXT, Tags text ARRAY) ");
    assertThat(
            query(
                """
                SELECT column_name || ' ' || ('"pg_catalog"."' || udt_name || '"')::"regtype"::text
                FROM information_schema.columns WHERE table_name = 'client' ORDER BY ordinal_position
                """))
        .containsExactly("id bigint", "fullName text", "tags text[]");
  }

  @Test
  void definitionsAreQualifiedWhenSearchPathOmitsPublic() {
    query("CREATE TYPE mood AS ENUM ('calm')");
    query("CREATE TABLE day (id bigint PRIMARY KEY, mood mood DEFAULT 'calm')");
    String value =
        "SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'public.day'::regclass";
    assertThat(query(value)).containsExactly("'calm'::mood");
    query("SELECT pg_catalog.set_config('search_path', '', false)");
    assertThat(query(value)).containsExactly("'calm'::public.mood");
    assertThat(query("SELECT current_schemas(false)")).containsExactly("{}");
  }
}
