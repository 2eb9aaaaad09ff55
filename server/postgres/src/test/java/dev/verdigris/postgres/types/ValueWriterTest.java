package dev.verdigris.postgres.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValueWriterTest {
  /// The expected values are PostgreSQL 18's text and binary output.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          int8    | 0                      | 0                    | 0000000000000000
          int8    | -10                    | -10                  | fffffffffffffff6
          int8    | 9223372036854775807    | 9223372036854775807  | 7fffffffffffffff
          int8    | -9223372036854775807-1 | -9223372036854775808 | 8000000000000000
          int4    | -5                     | -5                   | fffffffb
          int2    | 300                    | 300                  | 012c
          oid     | 4294967295             | 4294967295           | ffffffff
          float8  | 0.1                    | 0.1                  | 3fb999999999999a
          float8  | 5.0                    | 5                    | 4014000000000000
          float8  | -0.0                   | -0                   | 8000000000000000
          float8  | 9e999                  | Infinity             | 7ff0000000000000
          float8  | 'NaN'                  | NaN                  | 7ff8000000000000
          float4  | 0.1                    | 0.1                  | 3dcccccd
          bool    | 1                      | t                    | 01
          bool    | 0                      | f                    | 00
          bool    | 'false'                | f                    | 00
          text    | 'žluť 😀'              | žluť 😀              | c5be6c75c5a520f09f9880
          text    | ''                     | ``                   | ``
          text    | 12                     | 12                   | 3132
          jsonb   | '{"a":1}'              | {"a":1}              | 017b2261223a317d
          bytea   | x'00ff'                | \\x00ff              | 00ff
          bytea   | x''                    | \\x                  | ``
          numeric | 12345.678              | 12345.678            | 00030001000000030001\
          09291a7c
          numeric | '-0.0001'              | -0.0001              | 0001ffff400000040001
          numeric | 1e20                   | 100000000000000000000 | 0001000500000000\
          0001
          numeric | 0                      | 0                    | 0000000000000000
          """)
  void encodesValidValueLikePostgres(String type, String expression, String text, String hex) {
    var reportedType = PgTypeTest.named(type);
    assertThat(EncodedValues.text(expression, reportedType)).isEqualTo(text);
    assertThat(EncodedValues.hex(expression, reportedType)).isEqualTo(hex);
  }

  @Test
  void encodesNullAsLengthOnly() {
    assertThat(EncodedValues.text("NULL", PgType.TEXT)).isNull();
    assertThat(EncodedValues.hex("NULL", PgType.INT8)).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          int8  | 'abc'   | abc
          int8  | 1.5     | 1.5
          int8  | x'0a'   | \\x0a
          int2  | 40000   | 40000
          bool  | 2       | 2
          text  | x'6162' | \\x6162
          bytea | 5       | 5
          timestamp | 'tomorrow'            | tomorrow
          timestamp | 20240102030405        | 20240102030405
          date      | '2024-01-02 03:04:05' | 2024-01-02 03:04:05
          date      | 20240102              | 20240102
          time      | '2024-01-02 03:04:05' | 2024-01-02 03:04:05
          interval  | 'a while'             | a while
          uuid      | x'00'                 | \\x00
          inet      | 'localhost'           | localhost
          macaddr   | '1:2'                 | 1:2
          _int8     | '[1,'                 | [1,
          _int8     | '[[1],[2,3]]'         | [[1],[2,3]]
          """)
  void mismatchedValueIsSentAsTextButRejectedInBinary(String type, String expression, String text) {
    var reportedType = PgTypeTest.named(type);
    assertThat(EncodedValues.text(expression, reportedType)).isEqualTo(text);
    assertThatThrownBy(() -> EncodedValues.hex(expression, reportedType))
        .isInstanceOf(InvalidValueException.class)
        .hasMessageStartingWith("column \"")
        .hasMessageContaining(text)
        .hasMessageContaining(reportedType.sqlName());
  }

  /// Covers the formats that SQLite's functions and drivers store in date and time columns.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          timestamp   | '2024-01-02T03:04:05Z'                   | 2024-01-02 03:04:05
          timestamp   | '2024-01-02T03:04:05.678+02:00'          | 2024-01-02 01:04:05.678
          timestamp   | '2024-01-02 03:04'                       | 2024-01-02 03:04:00
          timestamp   | '2024-01-02'                             | 2024-01-02 00:00:00
          timestamp   | '2024-01-02 03:04:05.678901 +0000 UTC'   | 2024-01-02 03:04:05.678901
          timestamp   | '2024-01-02 03:04:05 +0900 JST'          | 2024-01-01 18:04:05
          timestamp   | unixepoch('2024-01-02 03:04:05')         | 2024-01-02 03:04:05
          timestamp   | unixepoch('2024-01-02 03:04:05') * 1000 + 7 | 2024-01-02 03:04:05.007
          timestamp   | unixepoch('1969-12-31 23:59:59')         | 1969-12-31 23:59:59
          timestamp   | unixepoch('2024-01-02 03:04:05') + 0.25  | 2024-01-02 03:04:05.25
          timestamp   | julianday('2024-01-02 03:04:05.678')     | 2024-01-02 03:04:05.678
          timestamptz | '2024-01-02 03:04:05'                    | 2024-01-02 03:04:05+00
          timestamptz | unixepoch('2024-01-02 03:04:05')         | 2024-01-02 03:04:05+00
          date        | '2024-01-02T00:00:00+02:00'              | 2024-01-02
          date        | unixepoch('2024-01-02')                  | 2024-01-02
          date        | julianday('2024-01-02')                  | 2024-01-02
          time        | '03:04'                                  | 03:04:00
          jsonb       | jsonb('{"a": [1, "b"]}')                 | {"a":[1,"b"]}
          uuid        | x'a0eebc999c0b4ef8bb6d6bb9bd380a11' \
          | a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11
          _int8       | '{1,2}'                                  | {1,2}
          """)
  void convertsAlternativeStoredFormats(String type, String expression, String text) {
    PgType reportedType = PgTypeTest.named(type);
    assertThat(EncodedValues.text(expression, reportedType)).isEqualTo(text);
    byte[] binary = Objects.requireNonNull(EncodedValues.bytes(expression, reportedType, true));
    assertThat(ValueReader.read(reportedType, binary, 0, binary.length, true))
        .isEqualTo(ValueReaderTest.text(reportedType, text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'a' || char(0)",
        "'äöü12345678' || char(0)",
        "CAST(x'c3' AS TEXT)",
        "CAST(x'eda080' AS TEXT)"
      })
  void rejectsInvalidUtf8AndZeroBytes(String expression) {
    assertThatThrownBy(() -> EncodedValues.text(expression, PgType.TEXT))
        .isInstanceOfSatisfying(
            InvalidValueException.class, error -> assertThat(error.sqlState()).isEqualTo("22021"));
  }
}
