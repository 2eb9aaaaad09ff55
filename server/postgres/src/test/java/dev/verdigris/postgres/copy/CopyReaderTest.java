package dev.verdigris.postgres.copy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.Value;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class CopyReaderTest {
  private static final String CSV = "format=csv";
  private static final String SIGNATURE = "PGCOPY\n\u00ff\r\n\0" + "\0".repeat(8);

  /// The rows that PostgreSQL 18 stores, except that a quoted `\.` does not end the data here.
  static Stream<Arguments> data() {
    return Stream.of(
        Arguments.of("", "", ""),
        Arguments.of("", "1\ta\tt\n2\t\\N\tf\n", "1,a,1 2,NULL,0"),
        Arguments.of("", "1\ta\tt", "1,a,1"),
        Arguments.of("", "1\ta\tt\r\n2\tb\tt\r\n", "1,a,1 2,b,1"),
        Arguments.of("", "1\ta\tt\r2\tb\tt\r", "1,a,1 2,b,1"),
        Arguments.of("", "3\t\\\\N\\x41\\102\\q\\x\\x4az\tt\n", "3,\\NABqxJz,1"),
        Arguments.of("", "3\ta\\\tb\\\nc\\td\t\\N\n", "3,a\tb\nc\td,NULL"),
        Arguments.of("", "1\t\\1234\tt\\", "1,S4,1"),
        Arguments.of("", "1\t\\xc3\\xa4\u00c3\u00a4\tt\n", "1,ää,1"),
        Arguments.of("", "1\ta\tt\n\\.\n2\tb\tt\n", "1,a,1"),
        Arguments.of("null=a\\b", "1\ta\\b\tt\n", "1,NULL,1"),
        Arguments.of("delimiter=|; null=", "1|a|t\n2||\n", "1,a,1 2,NULL,NULL"),
        Arguments.of("header=match", "a\tb\tc\n1\ta\tt\n", "1,a,1"),
        Arguments.of("encoding=LATIN1", "1\t\u00e4\tt\n", "1,ä,1"),
        Arguments.of(CSV, "1,a,t\n2,,f\n3,\"\",t\n", "1,a,1 2,NULL,0 3,,1"),
        Arguments.of(CSV, "4,\"a \"\"q\"\", b\nc\",\n", "4,a \"q\", b\nc,NULL"),
        Arguments.of(CSV, "5,a\"b,c\"d,t\n6, \"x\" ,t\n", "5,ab,cd,1 6, x ,1"),
        Arguments.of(CSV, "1,\\N,t\r\n2,\"a\r\nb\",t\r\n", "1,\\N,1 2,a\r\nb,1"),
        Arguments.of(CSV, "1,a,t\n,,\n", "1,a,1 NULL,NULL,NULL"),
        Arguments.of(CSV, "1,a,t\n\\.\n2,b,t\n", "1,a,1"),
        Arguments.of(CSV, "1,\"a\n\\.\nb\",t\n", "1,a\n\\.\nb,1"),
        Arguments.of("format=csv; header=true", "a,b,\"c\nd\"\n1,a,t\n", "1,a,1"),
        Arguments.of(
            "format=csv; null=NIL", "1,NIL,t\n2,\"NIL\",t\n3,,t\n", "1,NULL,1 2,NIL,1 3,,1"),
        Arguments.of("format=csv; force_null=b", "1,\"\",t\n2,,t\n", "1,NULL,1 2,NULL,1"),
        Arguments.of("format=csv; force_not_null=a,b", "1,\"\",t\n2,,t\n", "1,,1 2,,1"),
        Arguments.of(
            "format=csv; quote='; escape=\\; delimiter=;", "1;'a\\'b\\x\\\\';t\n", "1,a'b\\x\\,1"));
  }

  @ParameterizedTest
  @MethodSource("data")
  void readsLinesLikePostgresForEveryChunkSize(String options, String data, String rows) {
    byte[] bytes = data.getBytes(ISO_8859_1);
    for (int chunkBytes = 1; chunkBytes <= bytes.length + 1; chunkBytes++) {
      assertThat(format(CopyFixture.read(options, CopyFixture.COLUMNS, bytes, chunkBytes)))
          .as("chunks of %d bytes", chunkBytes)
          .isEqualTo(rows);
    }
  }

  static Stream<Arguments> malformed() {
    return Stream.of(
        Arguments.of(
            "",
            "1\ta\tt\textra\n",
            "22P04",
            "extra data after last expected column",
            "COPY t, line 1: \"1\ta\tt\textra\""),
        Arguments.of(
            "",
            "1\ta\tt\n1\ta\n",
            "22P04",
            "missing data for column \"c\"",
            "COPY t, line 2: \"1\ta\""),
        Arguments.of(
            "",
            "x\ta\tt\n",
            "22P02",
            "invalid input syntax for type bigint: \"x\"",
            "COPY t, line 1, column a: \"x\""),
        Arguments.of(
            "",
            "1\ta\tt\n2\tb\r\tt\n",
            "22P04",
            "literal carriage return found in data",
            "COPY t, line 2"),
        Arguments.of(
            "", "1\ta\tt\r\n2\tb\tt\n", "22P04", "literal newline found in data", "COPY t, line 2"),
        Arguments.of(
            "",
            "1\ta\\.\tt\n",
            "22P04",
            "end-of-copy marker is not alone on its line",
            "COPY t, line 1: \"1\ta\\.\tt\""),
        Arguments.of(
            "",
            "1\t\\x00\tt\n",
            "22021",
            "invalid byte sequence for encoding \"UTF8\": 0x00",
            "COPY t, line 1, column b: \"\0\""),
        Arguments.of(
            "",
            "\n",
            "22P02",
            "invalid input syntax for type bigint: \"\"",
            "COPY t, line 1, column a: \"\""),
        Arguments.of(
            CSV,
            "1,a,maybe\n",
            "22P02",
            "invalid input syntax for type boolean: \"maybe\"",
            "COPY t, line 1, column c: \"maybe\""),
        Arguments.of(
            CSV,
            "1,\"a\nb\",t\n2,\"abc",
            "22P04",
            "unterminated CSV quoted field",
            "COPY t, line 3: \"2,\"abc\""),
        Arguments.of(
            CSV,
            "1,a,t\n2,b\r,t\n",
            "22P04",
            "unquoted carriage return found in data",
            "COPY t, line 2"),
        Arguments.of(
            "format=csv; header=match",
            "a,x,c\n",
            "22P04",
            "column name mismatch in header line field 2: got \"x\", expected \"b\"",
            "COPY t, line 1: \"a,x,c\""),
        Arguments.of(
            "format=csv; header=match",
            "a,b\n",
            "22P04",
            "wrong number of fields in header line: got 2, expected 3",
            "COPY t, line 1: \"a,b\""),
        Arguments.of(
            "format=binary", "x", "22P04", "COPY file signature not recognized", "COPY t, line 0"),
        Arguments.of(
            "format=binary",
            SIGNATURE + "\0\2",
            "22P04",
            "row field count is 2, expected 3",
            "COPY t, line 1"),
        Arguments.of(
            "format=binary",
            SIGNATURE + "\0\3\0\0",
            "22P04",
            "unexpected EOF in COPY data",
            "COPY t, line 0"),
        Arguments.of(
            "format=binary",
            SIGNATURE + "\u00ff\u00ffmore",
            "22P04",
            "received copy data after EOF marker",
            "COPY t, line 0"),
        Arguments.of(
            "format=binary",
            SIGNATURE + "\0\3\0\0\0\1a" + "\u00ff".repeat(8),
            "22P03",
            "incorrect binary data format for type bigint in 1 bytes",
            "COPY t, line 1, column a"));
  }

  @ParameterizedTest
  @MethodSource("malformed")
  void rejectsMalformedDataWithLineAndColumn(
      String options, String data, String sqlState, String message, String where) {
    byte[] bytes = data.getBytes(ISO_8859_1);
    for (int chunkBytes = 1; chunkBytes <= bytes.length; chunkBytes++) {
      int chunk = chunkBytes;
      var failure =
          catchThrowableOfType(
              CopyException.class,
              () -> CopyFixture.read(options, CopyFixture.COLUMNS, bytes, chunk));
      assertThat(failure.message()).isEqualTo(message);
      assertThat(failure.sqlState()).isEqualTo(sqlState);
      assertThat(failure.where()).isEqualTo(where);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", CSV, "format=binary"})
  void rejectsOversizedRowBeforeItIsComplete(String options) {
    String start =
        options.equals("format=binary") ? SIGNATURE + "\0\1\0\1\0\0" : "x".repeat(70_000);
    var text = List.of(new CopyColumn("b", PgType.TEXT));
    var reader =
        new CopyReader(
            CopyOptions.of(CopyFixture.options(options), true),
            "t",
            text,
            CopyFixture.ROW_BYTES_MAX,
            _ -> {});
    byte[] bytes = start.getBytes(ISO_8859_1);
    assertThatThrownBy(() -> reader.feed(bytes, 0, bytes.length))
        .isInstanceOf(CopyException.class)
        .hasMessage("the values of a row must not exceed 1000 bytes in total");
  }

  @Test
  void readsLongRowFromManyChunks() {
    var text = List.of(new CopyColumn("b", PgType.TEXT));
    int[] length = {0};
    var reader =
        new CopyReader(
            CopyOptions.of(CopyFixture.options(CSV), true),
            "t",
            text,
            8 << 20,
            row -> length[0] = ((Value.Text) row.getFirst()).utf8().length);
    byte[] chunk = "x".repeat(100).getBytes(ISO_8859_1);
    for (int i = 0; i < 80_000; i++) {
      reader.feed(chunk, 0, chunk.length);
    }
    reader.end();
    assertThat(length[0]).isEqualTo(8_000_000);
  }

  private static String format(List<List<Value>> rows) {
    return rows.stream()
        .map(row -> row.stream().map(Value::toString).collect(Collectors.joining(",")))
        .collect(Collectors.joining(" "));
  }
}
