package dev.verdigris.postgres.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueReaderTest {
  static Value text(PgType type, String text) {
    byte[] message = ("<" + text + ">").getBytes(StandardCharsets.UTF_8);
    return ValueReader.read(type, message, 1, message.length - 2, false);
  }

  static Value binary(PgType type, String hex) {
    byte[] message = HexFormat.of().parseHex("ff" + hex + "ff");
    return ValueReader.read(type, message, 1, message.length - 2, true);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bool    | TRUE                 | Int[value=1]
          bool    | ' yE '               | 1
          bool    | of                   | 0
          int2    | ' -12 '              | -12
          int8    | -9223372036854775808 | -9223372036854775808
          int8    | +9223372036854775807 | 9223372036854775807
          oid     | 4294967295           | 4294967295
          float8  | .5e1                 | 5
          float8  | -inf                 | -Infinity
          float8  | nan                  | NaN
          float4  | 0.1                  | 0.10000000149011612
          numeric | 12.50                | 12.5
          numeric | 1e3                  | 1000
          numeric | 0.12345678901234567890 | 0.12345678901234567890
          text    | ' a '                | ' a '
          unknown | 5                    | 5
          bytea   | \\x0aFF              | \\x0aff
          bytea   | a\\\\\\001           | \\x615c01
          """)
  void parsesTextByType(String type, String text, String stored) {
    Value value = text(PgTypeTest.named(type), text);
    assertThat(value.toString()).isEqualTo(stored.replace("Int[value=1]", "1"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          int4    | x                    | 22P02 | 'invalid input syntax for type integer: "x"'
          int8    | ''                   | 22P02 | 'invalid input syntax for type bigint: ""'
          int8    | 1.5                  | 22P02 | 'invalid input syntax for type bigint: "1.5"'
          int4    | 99999999999          | 22003 | 'value "99999999999" is out of range for type \
          integer'
          int8    | 9223372036854775808  | 22003 | 'value "9223372036854775808" is out of range \
          for type bigint'
          bool    | o                    | 22P02 | 'invalid input syntax for type boolean: "o"'
          float8  | 1e400                | 22003 | '"1e400" is out of range for type double \
          precision'
          float8  | 1e-400               | 22003 | '"1e-400" is out of range for type double \
          precision'
          float8  | 1d                   | 22P02 | 'invalid input syntax for type double \
          precision: "1d"'
          date    | 24-01-02             | 22007 | 'invalid input syntax for type date: \
          "24-01-02"'
          date    | 2024-13-01           | 22008 | 'date/time field value out of range: \
          "2024-13-01"'
          timestamp | x                  | 22007 | 'invalid input syntax for type timestamp: "x"'
          timestamp | 294277-01-01       | 22008 | 'timestamp out of range: "294277-01-01"'
          interval | 1 x                 | 22007 | 'invalid input syntax for type interval: "1 x"'
          uuid    | a0eebc99             | 22P02 | 'invalid input syntax for type uuid: \
          "a0eebc99"'
          json    | {a:1}                | 22P02 | 'invalid input syntax for type json: "{a:1}"'
          int4[]  | {1,x}                | 22P02 | 'invalid input syntax for type integer: "x"'
          int4[]  | '{{1},{2,3}}'        | 22P02 | 'malformed array literal: "{{1},{2,3}}"'
          inet    | localhost            | 22P02 | 'invalid input syntax for type inet: \
          "localhost"'
          numeric | 1e200000             | 22003 | value overflows numeric format
          numeric | 1e-20000             | 22003 | value overflows numeric format
          bytea   | \\xgg                | 22023 | 'invalid hexadecimal digit: "g"'
          bytea   | \\x1                 | 22023 | 'invalid hexadecimal data: odd number of \
          digits'
          bytea   | a\\1                 | 22P02 | invalid input syntax for type bytea
          """)
  void rejectsInvalidTextWithPostgresMessage(
      String type, String text, String sqlState, String message) {
    var error =
        catchThrowableOfType(InvalidValueException.class, () -> text(PgTypeTest.named(type), text));
    assertThat(error.message()).isEqualTo(message);
    assertThat(error.sqlState()).isEqualTo(sqlState);
  }

  @Test
  void negativeLengthIsNull() {
    assertThat(ValueReader.read(PgType.TEXT, new byte[0], 0, -1, false)).isEqualTo(Value.Null.NULL);
  }
}
