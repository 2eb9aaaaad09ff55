package dev.verdigris.cli.sql;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategies;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Writes CSV as in RFC 4180. NULL is nothing, an empty text is `""`.
///
/// Spreadsheets run a text that looks like a formula, whoever wrote it. An apostrophe in front has
/// them take it for the text that it is.
///
/// Sources: OWASP, CSV Injection.
final class CsvPrinter implements RowPrinter {
  /// Also the signs in full width, which some take for the others.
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
      csv.writeRecord(names.stream().map(CsvPrinter::safe).toList());
    }
  }

  @Override
  public void row(List<@Nullable Object> values) {
    var cells = new ArrayList<@Nullable String>(values.size());
    for (Object value : values) {
      cells.add(
          switch (value) {
            case null -> null;
            case String text -> safe(text);
            default -> {
              var text = new StringBuilder();
              CellText.append(text, value);
              yield text.toString();
            }
          });
    }
    csv.writeRecord(cells);
  }

  private static String safe(String text) {
    return FORMULA.matcher(text).find() && !NUMBER.matcher(text).matches() ? "'" + text : text;
  }

  @Override
  public void end() {
    // Nothing is open.
  }
}
