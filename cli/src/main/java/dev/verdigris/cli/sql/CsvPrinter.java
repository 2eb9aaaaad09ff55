package dev.verdigris.cli.sql;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategies;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Writes CSV as specified in RFC 4180. NULL is an empty field, and an empty string is `""`.
///
/// Spreadsheets evaluate any text that looks like a formula, so such text is prefixed with an
/// apostrophe. See OWASP, "CSV Injection".
final class CsvPrinter implements RowPrinter {
  /// Also matches the full-width forms, which some spreadsheets treat like the ASCII characters.
  private static final Pattern FORMULA =
      Pattern.compile("\\A[\\s\\h\\x00]*+[=+\\-@\\uff1d\\uff0b\\uff0d\\uff20]");

  private static final Pattern NUMBER =
      Pattern.compile("[+-]?+(\\d++(\\.\\d*+)?+|\\.\\d++)([eE][+-]?+\\d++)?+");

  private final CsvWriter csv;
  private final boolean header;

  CsvPrinter(PrintWriter out, boolean header) {
    this.csv =
        CsvWriter.builder()
            .quoteStrategy(QuoteStrategies.EMPTY)
            .lineDelimiter(LineDelimiter.CRLF)
            .bufferSize(0)
            .build(out);
    this.header = header;
  }

  @Override
  public void columns(List<String> names) {
    if (header) {
      csv.writeRecord(names.stream().map(CsvPrinter::escapeFormula).toList());
    }
  }

  @Override
  public void row(List<@Nullable Object> values) {
    var cells = new ArrayList<@Nullable String>(values.size());
    for (Object value : values) {
      cells.add(
          switch (value) {
            case null -> null;
            case String text -> escapeFormula(text);
            default -> {
              var text = new StringBuilder();
              CellText.append(text, value);
              yield text.toString();
            }
          });
    }
    csv.writeRecord(cells);
  }

  private static String escapeFormula(String text) {
    return FORMULA.matcher(text).find() && !NUMBER.matcher(text).matches() ? "'" + text : text;
  }

  @Override
  public void end() {
    // There is nothing to finish.
  }
}
