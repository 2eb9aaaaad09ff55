package dev.verdigris.postgres.copy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class CopyWriterTest {
  private static final String ROWS =
      """
      VALUES (1, 'a', 1), (2, NULL, 0), (3, '', NULL),
          (4, 'tab' || char(9, 92, 10, 13, 8, 12, 11, 1, 127), NULL),
          (5, 'a,b "q"|;''', NULL), (6, '\\.', NULL),
          (7, ' x ', NULL), (8, '\\N', NULL), (9, 'ä', NULL)\
      """;

  /// The output of PostgreSQL 18 for the same rows.
  static Stream<Arguments> data() {
    return Stream.of(
        Arguments.of(
            "",
            List.of(
                "1\ta\tt\n",
                "2\t\\N\tf\n",
                "3\t\t\\N\n",
                "4\ttab\\t\\\\\\n\\r\\b\\f\\v\u0001\u007f\t\\N\n",
                "5\ta,b \"q\"|;'\t\\N\n",
                "6\t\\\\.\t\\N\n",
                "7\t x \t\\N\n",
                "8\t\\\\N\t\\N\n",
                "9\t\u00c3\u00a4\t\\N\n")),
        Arguments.of(
            "header=true; delimiter=|; null=",
            List.of(
                "a|b|c\n",
                "1|a|t\n",
                "2||f\n",
                "3||\n",
                "4|tab\\t\\\\\\n\\r\\b\\f\\v\u0001\u007f|\n",
                "5|a,b \"q\"\\|;'|\n",
                "6|\\\\.|\n",
                "7| x |\n",
                "8|\\\\N|\n",
                "9|\u00c3\u00a4|\n")),
        Arguments.of(
            "format=csv; header=on",
            List.of(
                "a,b,c\n",
                "1,a,t\n",
                "2,,f\n",
                "3,\"\",\n",
                "4,\"tab\t\\\n\r\b\f\u000b\u0001\u007f\",\n",
                "5,\"a,b \"\"q\"\"|;'\",\n",
                "6,\\.,\n",
                "7, x ,\n",
                "8,\\N,\n",
                "9,\u00c3\u00a4,\n")),
        Arguments.of(
            "format=csv; force_quote=b; encoding=latin1",
            List.of(
                "1,\"a\",t\n",
                "2,,f\n",
                "3,\"\",\n",
                "4,\"tab\t\\\n\r\b\f\u000b\u0001\u007f\",\n",
                "5,\"a,b \"\"q\"\"|;'\",\n",
                "6,\"\\.\",\n",
                "7,\" x \",\n",
                "8,\"\\N\",\n",
                "9,\"\u00e4\",\n")),
        Arguments.of(
            "format=csv; null=NIL; delimiter=;; quote='; escape=\\",
            List.of(
                "1;a;t\n",
                "2;NIL;f\n",
                "3;;NIL\n",
                "4;'tab\t\\\\\n\r\b\f\u000b\u0001\u007f';NIL\n",
                "5;'a,b \"q\"|;\\'';NIL\n",
                "6;\\.;NIL\n",
                "7; x ;NIL\n",
                "8;\\N;NIL\n",
                "9;\u00c3\u00a4;NIL\n")));
  }

  @ParameterizedTest
  @MethodSource("data")
  void writesLinesLikePostgresOnePerMessage(String options, List<String> lines) {
    assertThat(CopyFixture.write(options, CopyFixture.COLUMNS, ROWS))
        .containsExactlyElementsOf(lines);
  }

  @Test
  void binarySignatureSharesMessageWithFirstRow() {
    String signature = "PGCOPY\n\u00ff\r\n\0" + "\0".repeat(8);
    String end = "\u00ff\u00ff";
    assertThat(
            CopyFixture.write(
                "format=binary", CopyFixture.COLUMNS, "VALUES (1, 'a', 1), (2, NULL, 0)"))
        .containsExactly(
            signature + "\0\3\0\0\0\10\0\0\0\0\0\0\0\1\0\0\0\1a\0\0\0\1\1",
            "\0\3\0\0\0\10\0\0\0\0\0\0\0\2\u00ff\u00ff\u00ff\u00ff\0\0\0\1\0",
            end);
    assertThat(CopyFixture.write("format=binary", CopyFixture.COLUMNS, "SELECT 1, 2, 3 WHERE 0"))
        .containsExactly(signature + end);
  }

  @Test
  void quotesValueThatLooksLikeEndMarker() {
    var one = List.of(new CopyColumn("b", PgType.TEXT));
    assertThat(CopyFixture.write("format=csv", one, "VALUES ('\\.'), (''), (NULL)"))
        .containsExactly("\"\\.\"\n", "\"\"\n", "\n");
  }

  @Test
  void unencodableValueFailsCopy() {
    assertThatThrownBy(() -> CopyFixture.write("", CopyFixture.COLUMNS, "SELECT 1, char(0), 1"))
        .isInstanceOf(InvalidValueException.class);
    assertThatThrownBy(
            () -> CopyFixture.write("encoding=latin1", CopyFixture.COLUMNS, "SELECT 1, '€', 1"))
        .isInstanceOf(CopyException.class)
        .hasMessage(
            "column \"b\" contains a character that has no equivalent in encoding ISO-8859-1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "format=csv",
        "format=binary",
        "delimiter=,; null=NIL",
        "format=csv; quote='; escape=\\; null=\\N",
        "format=csv; force_quote=*"
      })
  void writtenRowsRoundTrip(String options) {
    String readOptions = options.replace("; force_quote=*", "");
    for (int seed = 0; seed < 300; seed++) {
      var random = new Random(seed);
      var expected = new ArrayList<String>();
      var query = new StringBuilder("VALUES ");
      for (int i = 0; i <= random.nextInt(3); i++) {
        String text = random.nextInt(5) == 0 ? null : text(random);
        expected.add(text == null ? "NULL" : "'" + text);
        query
            .append(i == 0 ? "(" : ", (")
            .append(i)
            .append(", ")
            .append(text == null ? "NULL" : "'" + text.replace("'", "''") + "'")
            .append(", 1)");
      }
      byte[] data =
          String.join("", CopyFixture.write(options, CopyFixture.COLUMNS, query.toString()))
              .getBytes(ISO_8859_1);
      List<String> read =
          CopyFixture.read(readOptions, CopyFixture.COLUMNS, data, 1 + random.nextInt(10)).stream()
              .map(row -> row.get(1) == Value.Null.NULL ? "NULL" : "'" + row.get(1))
              .toList();
      assertThat(read).as("seed %d", seed).isEqualTo(expected);
    }
  }

  private static String text(Random random) {
    String characters = "ab'\",;\\.N\n\r\tx0ä";
    var text = new StringBuilder();
    for (int i = random.nextInt(8); i > 0; i--) {
      text.append(characters.charAt(random.nextInt(characters.length())));
    }
    return text.toString();
  }

  /// The messages are those of PostgreSQL 18.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          format=csv; delimiter=::   | 0A000 | COPY delimiter must be a single one-byte character
          delimiter=a                | 22023 | COPY delimiter cannot be "a"
          format=binary; header=true | 42601 | cannot specify HEADER in BINARY mode
          quote=x                    | 0A000 | COPY QUOTE requires CSV mode
          format=csv; quote=,        | 22023 | COPY delimiter and quote must be different
          format=csv; null=a,        | 22023 | COPY delimiter character must not appear in the \
          NULL specification
          format=csv; null=a"        | 22023 | CSV quote character must not appear in the NULL \
          specification
          format=csv; force_null=b   | 0A000 | COPY FORCE_NULL cannot be used with COPY TO
          format=xml                 | 22023 | COPY format "xml" not recognized
          blub=1                     | 42601 | option "blub" not recognized
          header=match               | 0A000 | cannot use "match" with HEADER in COPY TO
          header=maybe               | 42601 | header requires a Boolean value or "match"
          format=csv; force_quote=x  | 42703 | column "x" is not copied
          """)
  void rejectsInvalidOptions(String options, String sqlState, String message) {
    assertThatThrownBy(() -> CopyFixture.write(options, CopyFixture.COLUMNS, ROWS))
        .isInstanceOfSatisfying(
            CopyException.class,
            failure -> {
              assertThat(failure.message()).isEqualTo(message);
              assertThat(failure.sqlState()).isEqualTo(sqlState);
            });
  }
}
