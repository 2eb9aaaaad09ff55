package dev.verdigris.postgres.types;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PgTypeTest {
  static PgType named(String name) {
    return Objects.requireNonNull(PgType.ofName(name), name);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          INTEGER                     | int8
          BIGINT                      | int8
          UNSIGNED BIG INT            | int8
          int2                        | int8
          TEXT                        | text
          CLOB                        | text
          VARCHAR(20)                 | varchar
          CHARACTER VARYING(20)       | varchar
          NVARCHAR(100)               | varchar
          CHAR(3)                     | bpchar
          '"CHAR"'                    | char
          NAME                        | name
          OID                         | oid
          INT2VECTOR                  | int2vector
          _INT2                       | _int2
          _TEXT                       | _text
          TEXT[]                      | _text
          INTEGER[]                   | _int8
          REGCLASS                    | regclass
          INTERVAL                    | interval
          BLOB                        | bytea
          BINARY(16)                  | bytea
          REAL                        | float8
          FLOAT                       | float8
          DOUBLE PRECISION            | float8
          NUMERIC                     | numeric
          'DECIMAL(10, 5)'            | numeric
          BOOL                        | bool
          BOOLEAN                     | bool
          DATETIME                    | timestamp
          TIMESTAMP(3)                | timestamp
          TIMESTAMP WITHOUT TIME ZONE | timestamp
          TIMESTAMPTZ                 | timestamptz
          TIMESTAMP(6) WITH TIME ZONE | timestamptz
          DATE                        | date
          TIME                        | time
          UUID                        | uuid
          JSON                        | json
          JSONB                       | jsonb
          STRING                      | text
          ANY                         | text
          """)
  void mapsDeclaredTypeToPostgresType(String declaration, String type) {
    assertThat(PgType.ofDeclared(declaration).name()).isEqualTo(type);
  }

  @Test
  void untypedColumnIsBytea() {
    assertThat(PgType.ofDeclared(null)).isEqualTo(PgType.BYTEA);
    assertThat(PgType.ofDeclared("")).isEqualTo(PgType.BYTEA);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          int4                            | int4
          INTEGER                         | int4
          pg_catalog.int8                 | int8
          text[]                          | _text
          int[3][3]                       | _int4
          bigint ARRAY                    | _int8
          _int4                           | _int4
          'numeric(10, 2)'                | numeric
          timestamp  with time zone       | timestamptz
          timestamp (3) without time zone | timestamp
          timestamp                       | timestamp
          time with time zone             | timetz
          double precision                | float8
          character varying(3)[]          | _varchar
          char                            | bpchar
          '"char"'                        | char
          interval day to second          | interval
          regclass                        | regclass
          """)
  void resolvesCastTypeName(String name, String type) {
    assertThat(named(name).name()).isEqualTo(type);
  }

  @Test
  void unknownNameOrOidResolvesToNull() {
    assertThat(PgType.ofName("blub")).isNull();
    assertThat(PgType.ofName("blub[]")).isNull();
    assertThat(PgType.ofName("")).isNull();
    assertThat(PgType.ofOid(1)).isNull();
  }

  @Test
  void arrayAndElementTypesReferToEachOther() {
    PgType array = Objects.requireNonNull(PgType.INT8.arrayType());
    assertThat(array.oid()).isEqualTo(1016);
    assertThat(array.elementType()).isEqualTo(PgType.INT8);
    assertThat(PgType.ofOid(1016)).isEqualTo(array);
    assertThat(PgType.INT8.elementType()).isNull();
  }
}
