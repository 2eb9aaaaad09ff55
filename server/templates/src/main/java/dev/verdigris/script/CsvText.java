package dev.verdigris.script;

import java.util.List;
import java.util.stream.Collectors;

/// Formats a query result as CSV: a header line, then one line per row. Fields are quoted only when
/// necessary. Follows RFC 4180, except that lines end with `\n`.
final class CsvText {
  private CsvText() {}

  static String of(Value.Table table) {
    var text = new StringBuilder(line(table.columns()));
    for (List<Value> row : table.rows()) {
      text.append(line(row.stream().map(CsvText::field).toList()));
    }
    return text.toString();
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
