package dev.verdigris.script;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Formats a query result as CSV: a header line, then one line per row. Fields are quoted only when
/// necessary. Follows RFC 4180, except that lines end with `\n`.
final class CsvText {
  /// The start of a string that spreadsheets evaluate, including the full-width forms. See OWASP,
  /// "CSV Injection".
  private static final Pattern FORMULA =
      Pattern.compile("\\A[\\s\\h\\x00]*+[=+\\-@\\uff1d\\uff0b\\uff0d\\uff20]");

  private static final Pattern NUMBER =
      Pattern.compile("[+-]?+(\\d++(\\.\\d*+)?+|\\.\\d++)([eE][+-]?+\\d++)?+");

  private CsvText() {}

  /// @param escapesFormulas whether to put an apostrophe in front of fields that look like formulas
  static String of(Value.Table table, boolean escapesFormulas) {
    UnaryOperator<String> escape = escapesFormulas ? CsvText::escapeFormula : field -> field;
    var text = new StringBuilder(line(table.columns().stream().map(escape).toList()));
    for (List<Value> row : table.rows()) {
      text.append(line(row.stream().map(CsvText::field).map(escape).toList()));
    }
    return text.toString();
  }

  private static String escapeFormula(String field) {
    return FORMULA.matcher(field).find() && !NUMBER.matcher(field).matches() ? "'" + field : field;
  }

  private static String field(Value value) {
    return value instanceof Value.Real(double number, _)
        ? JsonText.number(number)
        : ValueFormat.plain(value);
  }

  private static String line(List<String> fields) {
    if (fields.size() == 1 && fields.getFirst().isEmpty()) {
      return "\"\"\n"; // readers would skip an empty line
    }
    return fields.stream().map(CsvText::quoted).collect(Collectors.joining(",", "", "\n"));
  }

  private static String quoted(String field) {
    boolean needsQuotes =
        field.chars().anyMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r');
    return needsQuotes ? '"' + field.replace("\"", "\"\"") + '"' : field;
  }
}
