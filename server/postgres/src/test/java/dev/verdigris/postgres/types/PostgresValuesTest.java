package dev.verdigris.postgres.types;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Connection;
import java.util.HexFormat;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresValuesTest {
  /// Each line has a type, an input value, and PostgreSQL 18's output for it in text and in binary.
  private static final String VALUES =
      """
      timestamp | 2024-01-02 03:04:05.5 | 2024-01-02 03:04:05.5 | 0002b0ec851d9460
      timestamp | 2024-01-02T03:04:05.123456Z | 2024-01-02 03:04:05.123456 | 0002b0ec8517d580
      timestamp | 2024-01-02 03:04+02 | 2024-01-02 03:04:00 | 0002b0ec84c9a800
      timestamp | 1999-12-31 23:59:59.999999 | 1999-12-31 23:59:59.999999 | ffffffffffffffff
      timestamp | 0044-03-15 00:00:00 BC | 0044-03-15 00:00:00 BC | ff1af9deec5b2000
      timestamp | 294276-12-31 23:59:59.999999 | 294276-12-31 23:59:59.999999 | 7fffff5bb3b29\
      fff
      timestamp | infinity | infinity | 7fffffffffffffff
      timestamp | -infinity | -infinity | 8000000000000000
      timestamptz | 2024-01-02 03:04:05.5+02 | 2024-01-02 01:04:05.5+00 | 0002b0ead7f64c60
      timestamptz | 2024-01-02 03:04:05 +0530 | 2024-01-01 21:34:05+00 | 0002b0e7e8e9ed40
      timestamptz | 0044-03-15 00:00:00 BC | 0044-03-15 00:00:00+00 BC | ff1af9deec5b2000
      timestamptz | infinity | infinity | 7fffffffffffffff
      date | 2024-01-02 | 2024-01-02 | 0000223f
      date | 2024-01-02 10:00 | 2024-01-02 | 0000223f
      date | 0044-03-15 BC | 0044-03-15 BC | fff49d7b
      date | 5874897-12-31 | 5874897-12-31 | 7fda970c
      date | -infinity | -infinity | 80000000
      time | 10:11:12.5 | 10:11:12.5 | 0000000889d9f120
      time | 24:00 | 24:00:00 | 000000141dd76000
      time | 2024-01-02 10:11+02 | 10:11:00 | 00000008891b3500
      timetz | 10:11:12.5-05:30 | 10:11:12.5-05:30 | 0000000889d9f12000004d58
      timetz | 10:11 | 10:11:00+00 | 00000008891b350000000000
      interval | 1 year 2 mons -3 days 04:05:06.5 | 1 year 2 mons -3 days +04:05:06.5 | \
      000000036c9361a0fffffffd0000000e
      interval | -1 year | -1 years | 000000000000000000000000fffffff4
      interval | 1 day ago | -1 days | 0000000000000000ffffffff00000000
      interval | P1Y2M3DT4H5M6.5S | 1 year 2 mons 3 days 04:05:06.5 | 000000036c9361a00000000\
      30000000e
      interval | 1.5 months | 1 mon 15 days | 00000000000000000000000f00000001
      interval | -1 day 2 hours | -1 days +02:00:00 | 00000001ad274800ffffffff00000000
      interval | 0 | 00:00:00 | 00000000000000000000000000000000
      interval | 5 | 00:00:05 | 00000000004c4b400000000000000000
      interval | @ 1 day 2 hours ago | -1 days -02:00:00 | fffffffe52d8b800ffffffff00000000
      interval | 1 years 2 mons 3 days 4 hours 5 mins 6.000000 secs | \
      1 year 2 mons 3 days 04:05:06 | \
      000000036c8bc080000000030000000e
      interval | 1 day -00:00:01 | 1 day -00:00:01 | fffffffffff0bdc00000000100000000
      interval | -1.5 days | -1 days -12:00:00 | fffffff5f1145000ffffffff00000000
      interval | P-1DT-2H | -1 days -02:00:00 | fffffffe52d8b800ffffffff00000000
      interval | 7 04:05 | 7 days 04:05:00 | 000000036c3033000000000700000000
      interval | 25 months | 2 years 1 mon | 00000000000000000000000000000019
      uuid | A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11 | a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11 | \
      a0eebc999c0b4ef8bb6d6bb9bd380a11
      uuid | {a0eebc999c0b4ef8bb6d6bb9bd380a11} | a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11 | \
      a0eebc999c0b4ef8bb6d6bb9bd380a11
      inet | 192.168.0.1 | 192.168.0.1 | 02200004c0a80001
      inet | 192.168.0.1/24 | 192.168.0.1/24 | 02180004c0a80001
      inet | ::1 | ::1 | 0380001000000000000000000000000000000001
      inet | ::ffff:1.2.3.4 | ::ffff:1.2.3.4 | 0380001000000000000000000000ffff01020304
      inet | 2001:db8::ff00:42:8329/64 | 2001:db8::ff00:42:8329/64 | 0340001020010db800000000\
      0000ff0000428329
      inet | 1:0:0:2::3 | 1:0:0:2::3 | 0380001000010000000000020000000000000003
      inet | ::5 | ::5 | 0380001000000000000000000000000000000005
      inet | 1:0:2:3:4:5:6:7 | 1:0:2:3:4:5:6:7 | 0380001000010000000200030004000500060007
      inet | 0:0:1:: | 0:0:1:: | 0380001000000000000100000000000000000000
      cidr | 10.0.0.0/8 | 10.0.0.0/8 | 020801040a000000
      cidr | 2001:db8::/32 | 2001:db8::/32 | 0320011020010db8000000000000000000000000
      macaddr | 08002b:010203 | 08:00:2b:01:02:03 | 08002b010203
      int8[] | {1,NULL,-9223372036854775808} | {1,NULL,-9223372036854775808} | 00000001000000\
      01000000140000000300000001000000080000000000000001ffffffff000000088000000000000000
      int4[] | {{1,2},{3,4}} | {{1,2},{3,4}} | 0000000200000000000000170000000200000001000000\
      02000000010000000400000001000000040000000200000004000000030000000400000004
      int8[] | {} | {} | 000000000000000000000014
      text[] | {a,"b c","",NULL,"NULL","q\\"\\\\", x y } | \
      {a,"b c","",NULL,"NULL","q\\"\\\\","x y"} | \
      000000010000000100000019000000070000000100000001610000000362206300000000ffffffff0000000\
      44e554c4c0000000371225c00000003782079
      bool[] | {t,f} | {t,f} | 000000010000000000000010000000020000000100000001010000000100
      float8[] | {0.1,inf,5} | {0.1,Infinity,5} | 0000000100000000000002bd0000000300000001000\
      000083fb999999999999a000000087ff0000000000000000000084014000000000000
      bytea[] | {"\\\\x0a"} | {"\\\\x0a"} | 0000000100000000000000110000000100000001000000010a
      timestamp[] | {2024-01-02 03:04:05} | {"2024-01-02 03:04:05"} | 00000001000000000000045\
      a0000000100000001000000080002b0ec8515f340
      numeric[] | {1.5,2,0.12345678901234567890} | {1.5,2,0.12345678901234567890} | 000000010\
      0000000000006a400000003000000010000000c0002000000000001000113880000000a0001000000000000\
      0002000000120005ffff0000001404d2162e23340d801ed2
      json[] | {"{\\"a\\":1}"} | {"{\\"a\\":1}"} | 000000010000000000000072000000010000000100\
      0000077b2261223a317d
      int2vector | 1 2 | 1 2 | 00000001000000000000001500000002000000000000000200010000000200\
      02
      numeric | 12345678901234567890.1234567890 | 12345678901234567890.1234567890 | 000800040\
      000000a04d2162e23340d801ed204d2162e2328
      numeric | -0.00010001 | -0.00010001 | 0002ffff4000000800010001
      numeric | 100000000 | 100000000 | 00010002000000000001
      numeric | NaN | NaN | 00000000c0000000
      float8 | 1e20 | 1e+20 | 4415af1d78b58c40
      float8 | 123456789012345678 | 1.2345678901234568e+17 | 437b69b4ba630f35
      float8 | 1e-5 | 1e-05 | 3ee4f8b588e368f1
      float8 | 0.0001 | 0.0001 | 3f1a36e2eb1c432d
      float8 | 5e-324 | 5e-324 | 0000000000000001
      float8 | 1.7976931348623157e308 | 1.7976931348623157e+308 | 7fefffffffffffff
      float8 | -0 | -0 | 8000000000000000
      float4 | 1e6 | 1e+06 | 49742400
      float4 | 1234567 | 1.234567e+06 | 4996b438
      float4 | 1234567.5 | 1.2345675e+06 | 4996b43c
      float4 | 123456.7 | 123456.7 | 47f1205a
      float4 | 1e-45 | 1e-45 | 00000001
      bytea | \\x00ff | \\x00ff | 00ff
      bytea | a\\\\b\\001 | \\x615c6201 | 615c6201
      json | {"a": [1, 2]} | {"a": [1, 2]} | 7b2261223a205b312c20325d7d
      jsonb | {"a": 1} | {"a": 1} | 017b2261223a20317d
      oid | 4294967295 | 4294967295 | ffffffff
      bool | yes | t | 01
      varchar | a | a | 61
      name | a | a | 61
      text[] | {} | {} | 000000000000000000000019
      bool[] | {{t},{f}} | {{t},{f}} | 000000020000000000000010000000020000000100000001000000\
      0100000001010000000100
      """;

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = VALUES)
  void outputMatchesPostgres(String name, String input, String text, String hex) {
    PgType type = PgTypeTest.named(name);
    Value read = ValueReaderTest.text(type, input);
    assertThat(encode(read, type, false)).isEqualTo(text.getBytes(UTF_8));
    assertThat(HexFormat.of().formatHex(encode(read, type, true))).isEqualTo(hex);
    assertThat(ValueReaderTest.binary(type, hex)).isEqualTo(read);
  }

  /// Encodes the value after passing it through SQLite.
  private static byte[] encode(Value value, PgType type, boolean binary) {
    try (var connection = Connection.openMemory();
        var row = connection.prepare("SELECT ?1")) {
      value.bind(row, 1);
      row.step();
      return Objects.requireNonNull(
          EncodedValues.value(out -> ValueWriter.write(out, row, 0, type, binary)));
    }
  }
}
