package dev.verdigris.postgres.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.postgres.types.PgType;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the catalog functions, and that the catalogs list only what exists.
class CatalogFunctionsTest {
  private static final CatalogFixture SHOP = CatalogFixture.shop();

  @AfterAll
  static void close() {
    SHOP.close();
  }

  @Test
  void currentSettingFallsBackToDefault() {
    assertThat(
            SHOP.query(
                "SELECT current_setting('Application_Name'), current_setting('jit'),"
                    + " current_setting('nothing', true)"))
        .containsExactly("till | off | null");
    assertThat(SHOP.query("SELECT setting FROM pg_settings WHERE name = 'application_name'"))
        .containsExactly("till");
    assertThatThrownBy(() -> SHOP.query("SELECT current_setting('nothing')"))
        .hasMessageContaining("unrecognized configuration parameter \"nothing\"");
  }

  @Test
  void readOnlyUserHasNoWritePrivileges() {
    assertThat(
            SHOP.query(
                "SELECT has_table_privilege('customers', 'SELECT'),"
                    + " has_table_privilege('ann', 'customers', 'INSERT, UPDATE'),"
                    + " has_table_privilege('customers', 'INSERT, SELECT'),"
                    + " has_schema_privilege('public', 'USAGE')"))
        .containsExactly("1 | 0 | 1 | 1");
  }

  @Test
  void regclassResolvesQuotedAndCaseInsensitiveNames() {
    assertThat(
            SHOP.query(
                "SELECT to_regclass('CUSTOMERS') = to_regclass('\"customers\"'),"
                    + " to_regclass('public.\"Order Lines\"') IS NOT NULL,"
                    + " to_regclass('pg_catalog.customers'), to_regclass('12') = 12"))
        .containsExactly("1 | 1 | null | 1");
    assertThatThrownBy(() -> SHOP.query("SELECT regclassin('nothing')"))
        .hasMessageContaining("relation \"nothing\" does not exist");
  }

  @Test
  void hidesInternalTables() {
    assertThat(SHOP.query("SELECT relname FROM pg_class WHERE relname LIKE '%vg%'")).isEmpty();
    assertThat(
            SHOP.query(
                "SELECT table_name FROM information_schema.columns"
                    + " WHERE table_name LIKE '%vg%'"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"~~, 1", "~~*, 1", "!~~, 0", "!~~*, 0"})
  void likeOperatorsTreatBackslashAsEscapeCharacter(String symbol, int matches) {
    for (String operator : List.of(symbol, "OPERATOR(pg_catalog." + symbol + ")")) {
      assertThat(
              SHOP.query(
                  "SELECT relname %1$s 'pg\\_cl%%', relname %1$s 'pg_c\\_ass', relname %1$s ('pg\\_' || '%%') FROM pg_class WHERE relname = 'pg_class'"
                      .formatted(operator)))
          .as(operator)
          .containsExactly(matches + " | " + (1 - matches) + " | " + matches);
    }
  }

  @Test
  void pgTypeListsAllSupportedTypes() {
    for (PgType type : PgType.all()) {
      assertThat(
              SHOP.query(
                  "SELECT typname, typarray, typelem FROM pg_type WHERE oid = " + type.oid()))
          .containsExactly(
              type.name()
                  + " | "
                  + oid(type.arrayType())
                  + " | "
                  + (type == PgType.NAME ? PgType.CHAR.oid() : oid(type.elementType())));
      assertThat(Types.format(type.oid(), -1)).isEqualTo(type.sqlName());
    }
  }

  private static int oid(@org.jspecify.annotations.Nullable PgType type) {
    return type == null ? 0 : type.oid();
  }

  @Test
  void catalogColumnsHavePostgresTypes() {
    assertThat(
            SHOP.types(
                "SELECT oid, relname, relkind, relnatts, reltuples, relhasindex,"
                    + " relacl, relpartbound, reloptions FROM pg_catalog.pg_class"))
        .containsExactly(
            PgType.OID,
            PgType.NAME,
            PgType.CHAR,
            PgType.INT2,
            PgType.FLOAT4,
            PgType.BOOL,
            PgType.ACLITEM.arrayType(),
            PgType.NODE_TREE,
            PgType.TEXT.arrayType());
    assertThat(SHOP.types("SELECT indkey, indclass FROM pg_catalog.pg_index"))
        .containsExactly(PgType.INT2VECTOR, PgType.OIDVECTOR);
    assertThat(
            SHOP.types(
                "SELECT table_catalog, ordinal_position, data_type"
                    + " FROM information_schema.columns"))
        .containsExactly(PgType.NAME, PgType.INT4, PgType.VARCHAR);
  }

  @Test
  void numericLookingNamesStayText() {
    try (CatalogFixture database =
        new CatalogFixture("CREATE TABLE \"007\"(\"1e5\" TEXT DEFAULT 0.10)")) {
      assertThat(
              database.query(
                  "SELECT relname, attname, pg_get_expr(adbin, adrelid) FROM pg_class c JOIN"
                      + " pg_attribute ON attrelid = c.oid JOIN pg_attrdef ON adrelid = c.oid"))
          .containsExactly("007 | 1e5 | '0.10'::text");
    }
  }

  @Test
  void infersTypesOfComputedViewColumns() {
    try (CatalogFixture database =
        new CatalogFixture(
            "CREATE TABLE a(b INTEGER, c REAL, d TIMESTAMP, e);"
                + " CREATE VIEW v AS SELECT count(*) AS n, sum(c) AS s, max(d) AS m, 'x' AS t, e,"
                + " b > 1 AS more FROM a; CREATE VIEW w AS SELECT *, n || '!' AS x FROM v;"
                + " CREATE VIEW u AS SELECT max(n) AS n, max(m) AS m FROM v")) {
      assertThat(
              database.query(
                  "SELECT relname, group_concat(attname || ' '"
                      + " || format_type(atttypid, NULL) ORDER BY attnum)"
                      + " FROM pg_class c JOIN pg_attribute ON attrelid = c.oid"
                      + " WHERE relnamespace = 2200 AND relkind = 'v'"
                      + " GROUP BY relname"))
          .containsExactly(
              "u | n bigint,m timestamp without time zone",
              "v | n bigint,s double precision,m timestamp without time zone,t text,"
                  + "e bytea,more boolean",
              "w | n bigint,s double precision,m timestamp without time zone,t text,"
                  + "e bytea,more boolean,x text");
    }
  }

  @Test
  void viewOnDroppedTableHasNoColumns() {
    try (CatalogFixture database =
        new CatalogFixture("CREATE TABLE a(b); CREATE VIEW v AS SELECT b FROM a; DROP TABLE a")) {
      assertThat(database.query("SELECT relname, relnatts FROM pg_class WHERE relnamespace = 2200"))
          .containsExactly("v | 0");
    }
  }
}
