package dev.verdigris.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FormatTest {
  @Test
  void csvEscapesSpreadsheetFormulas() {
    for (String formula : List.of("=1+1", "@SUM(1)", "+A1", "-A1", " \t=1", "\uff1d1", "+49 30")) {
      assertThat(csv(formula)).startsWith("'" + formula);
    }
    assertThat(csv("=HYPERLINK(\"a\",\"b\")"))
        .isEqualTo("\"'=HYPERLINK(\"\"a\"\",\"\"b\"\")\"\r\n");
    for (Object plain : Arrays.<Object>asList("-5", "+1.5e3", -5L, -0.5, "a=b", "1-2", "")) {
      assertThat(csv(plain)).doesNotContain("'");
    }
  }

  @Test
  void csvQuotesSpecialCharactersAndEmptyStrings() {
    assertThat(csv("a,b", "a\"b", "a\nb", "a b", null, "", 1L))
        .isEqualTo("\"a,b\",\"a\"\"b\",\"a\nb\",a b,,\"\",1\r\n");
  }

  @Test
  void jsonRenamesDuplicateColumns() {
    var out = new StringWriter();
    RowPrinter printer = Format.NDJSON.printer(new PrintWriter(out), false);
    printer.columns(List.of("id", "id", "id:1", "id"));
    printer.row(List.of(1L, 2L, 3L, 4L));
    printer.end();
    assertThat(out).hasToString("{\"id\":1,\"id:2\":2,\"id:1\":3,\"id:3\":4}\n");
  }

  @Test
  void allFormatsPrintInfinityAsNumber() {
    for (Format format : Format.values()) {
      assertThat(printed(format, Double.NEGATIVE_INFINITY))
          .contains("-9e999")
          .doesNotContain("\"-9e999");
    }
  }

  @Test
  void tableReplacesControlCharactersAndQuotesNullString() {
    assertThat(printed(Format.TABLE, "\u6771\u4eac", "a\nb\u001b[2J", null, "NULL", "x"))
        .isEqualTo(
            """
            0     1        2     3       4
            ----  -------  ----  ------  -
            \u6771\u4eac  a\u00b7b\u00b7[2J  NULL  'NULL'  x
            """);
  }

  @Test
  void tableStreamsRowsAfterMeasuringWidths() {
    var out = new StringWriter();
    RowPrinter printer = Format.TABLE.printer(new PrintWriter(out), false);
    printer.columns(List.of("n", "m"));
    for (long i = 0; i < 1000; i++) {
      printer.row(List.of(i, 0L));
    }
    assertThat(out.toString()).startsWith("n    m\n---  -\n0    0\n").endsWith("\n999  0\n");
    printer.row(List.of(10_000L, 1L));
    printer.end();
    assertThat(out.toString()).endsWith("\n999  0\n10000  1\n");
  }

  private static String csv(@Nullable Object... cells) {
    return printed(Format.CSV, cells);
  }

  private static String printed(Format format, @Nullable Object... cells) {
    var out = new StringWriter();
    RowPrinter printer = format.printer(new PrintWriter(out), false);
    printer.columns(IntStream.range(0, cells.length).mapToObj(String::valueOf).toList());
    printer.row(Arrays.asList(cells));
    printer.end();
    return out.toString();
  }
}
