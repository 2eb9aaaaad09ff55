package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Deadline;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests sequences, identity columns and hidden keys in the `postgres` dialect. The application
/// `definitions` in `testing/postgres` compares further statements with PostgreSQL.
class SequencesAndHiddenKeysTest {
  private static final PostgresNode NODE = new PostgresNode();

  private final JdbcSession db;

  SequencesAndHiddenKeysTest() throws SQLException {
    NODE.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    db = JdbcSession.open(NODE, "postgres");
  }

  @AfterEach
  void closeSession() throws SQLException {
    db.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  @Test
  void rejectsSequencesThatGeneratedKeysCannotSatisfy() throws SQLException {
    db.run(
        "CREATE TABLE ticket (id serial PRIMARY KEY)",
        "CREATE SEQUENCE wide",
        "CREATE SEQUENCE narrow AS integer");

    assertThat(
            List.of(
                "CREATE SEQUENCE s INCREMENT BY -1",
                "CREATE SEQUENCE s MAXVALUE 1000 CYCLE",
                "CREATE SEQUENCE s START WITH 4000000000000000000",
                "CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY (START 2000000000))",
                "CREATE TABLE t (id bigint GENERATED ALWAYS AS IDENTITY (INCREMENT BY 2))",
                "ALTER SEQUENCE ticket_id_seq RESTART WITH 2000000000",
                "SELECT setval('ticket_id_seq', 2000000000)",
                "SELECT setval('wide', 4000000000000000000)",
                "SELECT setval('narrow', 2000000000)",
                "SELECT setval(lower('WIDE'), 1)",
                "SELECT nextval('narrow')"))
        .allSatisfy(sql -> assertThat(db.state(sql)).as(sql).isEqualTo("0A000"));
  }

  @Test
  void keysFollowTheRowsOfARestoredDump() throws SQLException {
    db.run(
        "SELECT pg_catalog.set_config('search_path', '', false)",
        "CREATE TABLE public.guest (id integer NOT NULL)",
        "CREATE SEQUENCE public.visitor_id_seq AS integer START WITH 1 NO MAXVALUE CACHE 1",
        "ALTER SEQUENCE public.visitor_id_seq OWNED BY public.guest.id",
        "CREATE SEQUENCE public.guest_id_seq AS integer",
        "ALTER SEQUENCE public.guest_id_seq OWNED BY public.guest.id",
        "ALTER TABLE ONLY public.guest ALTER id SET DEFAULT nextval('public.guest_id_seq')",
        "INSERT INTO public.guest VALUES (2000000000)",
        "SELECT pg_catalog.setval('public.visitor_id_seq', 12, true)",
        "SELECT pg_catalog.setval('public.guest_id_seq', 2000000005, true)",
        "ALTER TABLE ONLY public.guest ADD PRIMARY KEY (id)");

    assertThat(db.run("INSERT INTO public.guest DEFAULT VALUES RETURNING id"))
        .containsExactly("2000000006");
  }

  @Test
  void identityColumnAcceptsValuesOnlyWhenOverridden() throws SQLException {
    db.run("CREATE TABLE badge (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text)");

    assertThat(db.state("INSERT INTO badge VALUES (1, 'overriding system value')"))
        .isEqualTo("428C9");
    assertThat(db.state("PREPARE p AS INSERT INTO badge VALUES (1, 'a')")).isEqualTo("428C9");
    assertThat(db.state("INSERT INTO badge OVERRIDING USER VALUE VALUES (1, 'a')"))
        .isEqualTo("0A000");
    assertThat(db.run("INSERT INTO badge OVERRIDING SYSTEM VALUE VALUES (1, 'a') RETURNING id"))
        .containsExactly("1");
    assertThat(db.run("UPDATE badge SET name = 'b' RETURNING id")).containsExactly("1");
  }

  @Test
  void rejectsNamesThatSearchPathWouldFindInAnotherSchema() throws SQLException {
    db.run(
        "CREATE SCHEMA tenant",
        "CREATE TABLE tenant.note (id bigint PRIMARY KEY)",
        "CREATE TABLE note (id bigint PRIMARY KEY)",
        "DELETE FROM note",
        "SELECT set_config('search_path', 'tenant, public', false)");

    assertThat(
            List.of(
                "DELETE FROM note",
                "TRUNCATE note",
                "PREPARE p AS DELETE FROM note",
                "DECLARE c CURSOR WITH HOLD FOR SELECT * FROM note",
                "CREATE TABLE memo (id bigint PRIMARY KEY)"))
        .allSatisfy(sql -> assertThat(db.state(sql)).as(sql).isEqualTo("0A000"));
    assertThat(db.run("SELECT count(*) FROM public.note")).containsExactly("0");
  }

  @Test
  void addedPrimaryKeyIsEnforcedAndAnnounced() throws SQLException {
    db.run("CREATE TABLE visit (day integer, note text)", "INSERT INTO visit VALUES (1), (2)");
    assertThat(db.state("ALTER TABLE visit ADD COLUMN code text PRIMARY KEY DEFAULT 'same'"))
        .startsWith("23");
    assertThat(db.run("SELECT day FROM visit ORDER BY day")).containsExactly("1", "2");

    db.run(
        "ALTER TABLE visit ADD PRIMARY KEY (day)",
        "CREATE TABLE stay (id int PRIMARY KEY, day int REFERENCES visit)",
        "INSERT INTO stay VALUES (1, 2)",
        "INSERT INTO visit VALUES (1, 'a') ON CONFLICT ON CONSTRAINT visit_pkey DO UPDATE SET note"
            + " = 'b'");
    assertThat(db.run("SELECT day || note FROM visit WHERE day = 1 GROUP BY day"))
        .containsExactly("1b");
    assertThat(db.state("INSERT INTO visit VALUES (1)")).isEqualTo("23505");
    assertThat(db.state("INSERT INTO visit VALUES (NULL)")).isEqualTo("23502");
    assertThat(db.state("DELETE FROM visit")).isEqualTo("23503");
    assertThat(db.state("ALTER TABLE visit ADD PRIMARY KEY (note)")).isEqualTo("42P16");
    assertThat(db.state("ALTER TABLE visit ALTER day DROP NOT NULL")).isEqualTo("0A000");
    assertThat(
            db.run(
                "SELECT conname || ' ' || pg_get_constraintdef(oid) FROM pg_constraint"
                    + " WHERE conrelid IN ('visit'::regclass, 'stay'::regclass) ORDER BY 1"))
        .containsExactly(
            "stay_day_fkey FOREIGN KEY (day) REFERENCES visit(day)",
            "stay_pkey PRIMARY KEY (id)",
            "visit_pkey PRIMARY KEY (day)");
  }

  @Test
  void addedSerialKeyHas32BitValues() throws SQLException {
    db.run(
        "CREATE TABLE late1 (name text)",
        "INSERT INTO late1 VALUES ('a'), ('b')",
        "ALTER TABLE late1 ADD COLUMN id serial CONSTRAINT late1_key PRIMARY KEY",
        "CREATE TABLE late2 (name text, id integer NOT NULL)",
        "ALTER TABLE late2 ADD CONSTRAINT late2_key PRIMARY KEY (id)",
        "ALTER TABLE late2 ALTER id ADD GENERATED BY DEFAULT AS IDENTITY",
        "CREATE TABLE late3 (name text, id serial)",
        "ALTER TABLE late3 ADD CONSTRAINT late3_key PRIMARY KEY (id)");
    for (String table : List.of("late1", "late2", "late3")) {
      db.run("INSERT INTO " + table + " (name) VALUES ('c'), ('d')");
      assertThat(db.run("SELECT name FROM " + table + " WHERE id = lastval()"))
          .containsExactly("d");
      assertThat(db.run("SELECT max(id) < 2147483648 FROM " + table)).containsExactly("t");
      assertThat(
              db.run(
                  "SELECT conname FROM pg_constraint WHERE contype = 'p' AND conrelid = '"
                      + table
                      + "'::regclass"))
          .containsExactly(table + "_key");
    }
    assertThat(
            db.run(
                "SELECT pg_typeof(a.id) || ' ' || pg_typeof(b.id) FROM late1 a, late2 b LIMIT 1"))
        .containsExactly("integer integer");
  }

  @Test
  void smallserialBecomesWiderColumn() throws SQLException {
    db.run(
        "CREATE TABLE small1 (id smallserial PRIMARY KEY)",
        "CREATE TABLE small2 (id smallint GENERATED ALWAYS AS IDENTITY PRIMARY KEY)",
        "CREATE TABLE small3 (id smallint PRIMARY KEY)",
        "CREATE SEQUENCE small3_id_seq AS smallint",
        "ALTER TABLE small3 ALTER id SET DEFAULT nextval('small3_id_seq')");

    for (String table : List.of("small1", "small2", "small3")) {
      assertThat(db.run("INSERT INTO " + table + " DEFAULT VALUES RETURNING id > 32767"))
          .containsExactly("t");
      assertThat(db.run("SELECT pg_typeof(id) FROM " + table)).containsExactly("integer");
    }
  }

  @Test
  void sequenceFunctionsWorkInUpsertsAndReturning() throws SQLException {
    db.run(
        "CREATE SEQUENCE revision",
        "CREATE TABLE page (id bigint PRIMARY KEY, revision bigint)",
        "INSERT INTO page VALUES (1, 0)",
        "INSERT INTO page VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET revision ="
            + " nextval('revision')");
    assertThat(db.run("SELECT revision = currval('revision') FROM page")).containsExactly("t");

    db.run("UPDATE page SET revision = 7 RETURNING setval('revision', revision)");
    assertThat(db.run("SELECT currval('revision')")).containsExactly("7");

    assertThat(db.run("DELETE FROM page RETURNING nextval('revision')"))
        .isEqualTo(db.run("SELECT lastval()"));
  }

  @Test
  void lastvalReportsGeneratedColumnThatIsNotTheKey() throws SQLException {
    db.run(
        "CREATE TABLE event (name text PRIMARY KEY, position bigserial)",
        "INSERT INTO event (name) VALUES ('a'), ('b')");
    assertThat(db.run("SELECT name FROM event WHERE position = lastval()")).containsExactly("b");

    db.run("INSERT INTO event VALUES ('c', DEFAULT)", "INSERT INTO event VALUES ('d', 1)");
    assertThat(db.run("SELECT name FROM event WHERE position = currval('event_position_seq')"))
        .containsExactly("c");
  }

  @Test
  void lastvalReportsValuesThatAreNotTheLastStoredKey() throws SQLException {
    db.run(
        "CREATE TABLE memo (id serial PRIMARY KEY, t text UNIQUE)",
        "INSERT INTO memo (t) VALUES ('a')",
        "INSERT INTO memo VALUES (DEFAULT, 'c'), (600, 'd')");
    assertThat(db.run("SELECT t FROM memo WHERE id = lastval() AND id = currval('memo_id_seq')"))
        .containsExactly("c");

    db.run("INSERT INTO memo (t) VALUES ('e'), ('a') ON CONFLICT DO NOTHING");
    assertThat(db.run("SELECT lastval() > max(id) FROM memo")).containsExactly("t");

    List<String> before = db.run("SELECT lastval()");
    assertThat(stateOf("INSERT INTO memo (t) VALUES ('a')")).isEqualTo("23505");
    assertThat(db.run("SELECT lastval()")).isNotEqualTo(before);
    assertThat(stateOf("INSERT INTO memo (t) VALUES ('b') RETURNING lastval()")).isEqualTo("0A000");
  }

  @Test
  void currentValueIsRejectedIfTheSameStatementMayChangeIt() throws SQLException {
    db.run(
        "CREATE TABLE cart (id serial PRIMARY KEY)",
        "CREATE TABLE line (id bigint GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY, cart bigint)",
        "CREATE TABLE label (cart bigint)",
        "CREATE TABLE stamp (cart bigint, n serial)",
        "INSERT INTO line (cart) VALUES (0)",
        "INSERT INTO cart DEFAULT VALUES");
    for (String sql :
        List.of(
            "INSERT INTO line (cart) VALUES (lastval())",
            "INSERT INTO line VALUES (DEFAULT, currval('line_id_seq'))",
            "INSERT INTO line (cart) SELECT currval(pg_get_serial_sequence('line', 'id'))",
            "INSERT INTO line VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET id = DEFAULT, cart ="
                + " lastval()",
            "UPDATE stamp SET n = DEFAULT, cart = lastval()")) {
      assertThat(stateOf(sql)).as(sql).isEqualTo("0A000");
    }

    db.run(
        "INSERT INTO label VALUES (lastval())",
        "INSERT INTO line VALUES (5, lastval())",
        "INSERT INTO line (cart) VALUES (currval('cart_id_seq'))");
    assertThat(
            db.run("SELECT count(*) FROM line JOIN label USING (cart) JOIN cart c ON cart = c.id"))
        .containsExactly("2");
  }

  @Test
  void lastvalFollowsUpdateAndIsUndefinedAfterDrop() throws SQLException {
    db.run(
        "CREATE TABLE draft (id serial, t text)",
        "INSERT INTO draft (t) VALUES ('a')",
        "UPDATE draft SET id = DEFAULT",
        "INSERT INTO draft VALUES (5, 'b')");
    assertThat(db.run("SELECT t FROM draft WHERE id = lastval() AND id = currval('draft_id_seq')"))
        .containsExactly("a");

    db.run("DROP TABLE draft", "CREATE TABLE draft (id serial, t text)");
    assertThat(stateOf("SELECT lastval()")).isEqualTo("55000");
    assertThat(stateOf("SELECT currval('draft_id_seq')")).isEqualTo("55000");
  }

  @Test
  void constraintsRequireExistingTablesAndMatchingTypes() throws SQLException {
    db.run("CREATE TABLE leaf (x int, y text)", "CREATE TABLE root (i int PRIMARY KEY)");
    assertThat(stateOf("ALTER TABLE leaf ADD FOREIGN KEY (x) REFERENCES nope (i)"))
        .isEqualTo("42P01");
    assertThat(stateOf("ALTER TABLE missing ADD PRIMARY KEY (b)")).isEqualTo("42P01");
    assertThatThrownBy(() -> db.run("ALTER TABLE leaf ADD FOREIGN KEY (y) REFERENCES root (i)"))
        .hasMessageContaining("declare the column as int4");

    db.run(
        "BEGIN",
        "CREATE SCHEMA garden",
        "CREATE TABLE garden.bed (i int PRIMARY KEY)",
        "CREATE TABLE garden.plant (i int PRIMARY KEY, x int, z int)",
        "ALTER TABLE garden.plant ADD FOREIGN KEY (x) REFERENCES garden.bed (i)",
        "ALTER TABLE garden.plant ADD FOREIGN KEY (z) REFERENCES public.root (i)",
        "COMMIT");
    assertThat(stateOf("INSERT INTO garden.plant (i, x) VALUES (1, 1)")).isEqualTo("23503");
  }

  @Test
  void storedExpressionsAcceptWideningCasts() throws SQLException {
    db.run(
        "CREATE TABLE widened (i int CHECK (i::bigint > 0),"
            + " b bigint GENERATED ALWAYS AS (i::bigint * 2) STORED,"
            + " f float8 GENERATED ALWAYS AS (i::float8 / 8) STORED)");
    assertThat(db.run("INSERT INTO widened VALUES (2000000001) RETURNING b || ' ' || f"))
        .containsExactly("4000000002 250000000.125");
    assertThat(stateOf("INSERT INTO widened VALUES (0)")).isEqualTo("23514");
  }

  private String stateOf(String sql) {
    try {
      db.run(sql);
      return "00000";
    } catch (SQLException failure) {
      return String.valueOf(failure.getSQLState());
    }
  }

  @Test
  void viewPreventsDroppingItsColumn() throws SQLException {
    db.run(
        "CREATE TABLE sale (id bigint PRIMARY KEY, total int, remark text)",
        "CREATE TABLE refund (id bigint PRIMARY KEY, remark text)",
        "CREATE VIEW report AS SELECT s.total, r.remark FROM sale s JOIN refund r USING (id)",
        "ALTER TABLE sale DROP remark");
    assertThat(db.state("ALTER TABLE sale DROP total")).isEqualTo("2BP01");
    assertThat(db.run("SELECT count(*) FROM report")).containsExactly("0");

    db.run("ALTER TABLE sale DROP total CASCADE");
    assertThat(db.state("SELECT * FROM report")).isEqualTo("42P01");
  }

  @Test
  void computedArrayOfEnumsHasArraySyntax() throws SQLException {
    db.run(
        "CREATE TYPE level AS ENUM ('low', 'high')",
        "CREATE TABLE alarm (id bigint PRIMARY KEY, level level)",
        "INSERT INTO alarm VALUES (1, 'high'), (2, 'low')");

    assertThat(db.run("SELECT array_agg(level ORDER BY level) FROM alarm"))
        .containsExactly("{low,high}");
  }

  @Test
  void unsupportedDefinitionsAndWritesGetAdvice() throws SQLException {
    db.run(
        "CREATE TABLE part (id bigint PRIMARY KEY, code text UNIQUE, size int, color text)",
        "CREATE INDEX ON part (size)",
        "CREATE VIEW colors AS SELECT color FROM part");

    assertThat(
            List.of(
                "ALTER TABLE part DROP id",
                "ALTER TABLE part DROP code",
                "ALTER TABLE part DROP size",
                "UPDATE colors SET color = 'red'",
                "CREATE TABLE t (a int, UNIQUE (a) DEFERRABLE)",
                "CREATE TABLE t (a int, UNIQUE NULLS NOT DISTINCT (a))",
                "CREATE TEMP TABLE t (a int) ON COMMIT DROP"))
        .allSatisfy(sql -> assertThat(db.state(sql)).as(sql).isEqualTo("0A000"));
  }

  @Test
  void currvalAcceptsANameThatIsCastToRegclass() throws Exception {
    db.run("CREATE TABLE coupon (id serial PRIMARY KEY, t text)");
    var key = db.run("INSERT INTO coupon (t) VALUES ('a') RETURNING id");

    assertThat(db.run("SELECT currval('coupon_id_seq'::regclass)")).isEqualTo(key);
    assertThat(db.run("SELECT currval(CAST('public.coupon_id_seq' AS regclass))")).isEqualTo(key);
    assertThat(db.run("SELECT currval(pg_get_serial_sequence('coupon', 'id')::regclass)"))
        .isEqualTo(key);
  }

  @Test
  void writeToAGeneratedColumnHasPostgresErrorCode() throws Exception {
    db.run("CREATE TABLE twice (id int PRIMARY KEY, w int GENERATED ALWAYS AS (id * 2) STORED)");

    assertThat(stateOf("INSERT INTO twice (id, w) VALUES (1, 2)")).isEqualTo("428C9");
    assertThat(stateOf("UPDATE twice SET w = 1")).isEqualTo("428C9");
    assertThat(stateOf("UPDATE twice SET w = DEFAULT")).isEqualTo("0A000");
    db.run("INSERT INTO twice (id, w) VALUES (4, DEFAULT)");
    assertThat(db.run("SELECT w FROM twice")).containsExactly("8");
  }
}
