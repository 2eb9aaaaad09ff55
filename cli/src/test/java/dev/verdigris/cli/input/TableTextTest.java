package dev.verdigris.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TableTextTest {
  private static final String TEXT = "name,ort\nM\u00fcller,Z\u00fcrich\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void decodesUnicodeWithAndWithoutByteOrderMark(String charset) {
    assertThat(read(TEXT, charset)).isEqualTo(new TableText(TEXT, false));
    assertThat(read("\ufeff" + TEXT, charset)).isEqualTo(new TableText(TEXT, false));
  }

  @Test
  void fallsBackToWindows1252AndMarksGuess() {
    assertThat(read(TEXT + "5 \u20ac", "windows-1252"))
        .isEqualTo(new TableText(TEXT + "5 \u20ac", true));
  }

  @Test
  void rejectsOtherLegacyEncodings() {
    for (String other : List.of("windows-1251", "GBK")) {
      String text = other.equals("GBK") ? "\u4e1c\u4eac" : "\u041c\u043e\u0441\u043a\u0432\u0430";
      assertThatThrownBy(() -> read(text, other))
          .isInstanceOf(InputException.class)
          .hasMessageContaining("save the file as UTF-8");
    }
    assertThatThrownBy(() -> read("Z\u00c3\u00bcrich\nZ\u00fcrich", "ISO-8859-1"))
        .isInstanceOf(InputException.class)
        .hasMessageContaining("x line 2 contains invalid UTF-8");
  }

  @Test
  void normalizesCrLfUnlessLineEndingsAreMixed() {
    assertThat(read(TEXT.replace("\n", "\r\n"), "UTF-8").text()).isEqualTo(TEXT);
    assertThat(read("a,\"b\nc\"\r\n", "UTF-8").text()).isEqualTo("a,\"b\nc\"\r\n");
  }

  @ParameterizedTest
  @CsvSource({
    "PK\u0003\u0004xlsx, 'x is a spreadsheet or a ZIP archive; save the table as CSV'",
    "'\u001f\u008b\u0008', x is compressed with gzip; decompress it first",
    "'a\u0000b', x line 1 contains a NUL character",
    "'\u0081', save the file as UTF-8",
  })
  void rejectsBinaryInputWithReason(String bytes, String reason) {
    assertThatThrownBy(() -> read(bytes, "ISO-8859-1"))
        .isInstanceOf(InputException.class)
        .hasMessageContaining(reason);
  }

  private static TableText read(String text, String charset) {
    return TableText.of(text.getBytes(Charset.forName(charset)), "x");
  }
}
