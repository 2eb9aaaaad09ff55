package dev.verdigris.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sql.GeneratedDefault.Kind;
import dev.verdigris.sql.parser.PostgresScript;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the forms in which definitions store what SQLite lacks.
class StoredDefinitionTest {
  private static CreateTable table(String elements) {
    return (CreateTable) Sql.parse("CREATE TABLE t (" + elements + ")");
  }

  private static ColumnDefinition column(String definition) {
    return table(definition).columns().getFirst();
  }

  @Test
  void rangeGuardFailsValuesOutsideTheColumnType() {
    ColumnDefinition written = column("b pg_int2 AS (a * 2)");
    ColumnDefinition guarded = RangeGuard.applyTo(written);
    try (Connection db = Connection.openMemory()) {
      db.exec("CREATE TABLE t (a, " + guarded.sql() + " STORED); INSERT INTO t VALUES (-16384)");
      assertThatThrownBy(() -> db.exec("INSERT INTO t VALUES (16384)"))
          .hasMessageContaining("integer overflow");
    }
    assertThat(RangeGuard.applyTo(guarded)).isEqualTo(guarded);
    assertThat(RangeGuard.removeFrom((Constraint.Generated) guarded.constraints().getFirst()))
        .isEqualTo(written.constraints().getFirst());
  }

  @Test
  void hiddenKeyGivesWayToDeclaredKey() {
    CreateTable hidden = HiddenKey.addTo(table("a, b"));
    assertThat(hidden.sql()).isEqualTo("CREATE TABLE t (a, b, vg_row_id INTEGER PRIMARY KEY)");
    assertThat(HiddenKey.preferDeclaredKey(hidden)).isSameAs(hidden);

    var key = HiddenKey.declare(List.of(new OrderTerm(Sql.parseExpression("a COLLATE nocase"))));
    CreateTable declared = hidden.withElements(hidden.columns(), List.of(key));
    assertThat(HiddenKey.declaredKey(declared)).extracting(Name::text).containsExactly("a");
    assertThat(HiddenKey.preferDeclaredKey(declared).sql())
        .isEqualTo("CREATE TABLE t (a, b, PRIMARY KEY (a COLLATE nocase))");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '§',
      textBlock =
          """
          INSERT INTO t VALUES (1) => INSERT INTO t (a) VALUES (1)
          INSERT INTO t SELECT * FROM u => INSERT INTO t (a, c) SELECT * FROM u
          INSERT INTO t (c) VALUES (1) => INSERT INTO t (c) VALUES (1)
          """)
  void insertOmitsHiddenKeyAndGeneratedColumns(String written, String expected) {
    CreateTable table = HiddenKey.addTo(table("a, b AS (a), c"));
    assertThat(HiddenKey.withColumnList((Insert) Sql.parse(written), table).sql())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '§',
      textBlock =
          """
          ADD PRIMARY KEY (a) => true
          ADD b int PRIMARY KEY => true
          ADD UNIQUE (a), DROP b => false
          """)
  void recognizesAddedPrimaryKey(String change, boolean adds) {
    var alter = (AlterTable) new PostgresScript("ALTER TABLE t " + change).command();
    assertThat(HiddenKey.addsPrimaryKey(alter)).isEqualTo(adds);
  }

  @Test
  void generatedKeyKeepsWidthAndKindInItsText() {
    ColumnDefinition written = column("id pg_int4 PRIMARY KEY");
    ColumnDefinition key = GeneratedDefault.key(written, written.constraints());
    ColumnDefinition stored = column(GeneratedDefault.withKind(key, Kind.SERIAL).sql());
    assertThat(stored.sql())
        .isEqualTo(
            "id INTEGER PRIMARY KEY CONSTRAINT __vg_int4 CONSTRAINT __vg_serial CONSTRAINT"
                + " __vg_32_bits");
    assertThat(GeneratedDefault.isInt4Key(stored)).isTrue();

    ColumnDefinition widened = GeneratedDefault.retypeKey(stored, "bigint");
    assertThat(GeneratedDefault.isInt32Key(widened)).isFalse();
    assertThat(GeneratedDefault.kind(widened)).isEqualTo(Kind.SERIAL);
    assertThat(GeneratedDefault.kind(GeneratedDefault.withKind(widened, null))).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '§',
      textBlock =
          """
          abs(random()) + changes() => [RANDOMNESS, CONNECTION]
          CURRENT_DATE || date() || strftime('%Y', 'NOW') => [TIME, TIME, TIME]
          date(a) || strftime('%Y', a) => []
          """)
  void findsNonDeterministicTerms(String expression, String causes) {
    assertThat(
            NonDeterministicTerm.in(Sql.parseExpression(expression)).stream()
                .map(NonDeterministicTerm::cause)
                .toList())
        .hasToString(causes);
  }

  @Test
  void storedTablesExcludeCommonTableExpressions() {
    Command update = Sql.parse("WITH c AS (SELECT * FROM a) UPDATE t SET x = (SELECT 1 FROM C, b)");
    assertThat(update.storedTables()).extracting(Node::sql).containsExactly("a", "t", "b");
  }
}
