package dev.verdigris.script;

import java.util.List;
import java.util.stream.Collectors;

/// The result of a query as CSV: a line of names, then one for each row. Quotes stand where they
/// have to. RFC 4180, but for the ends of lines, which are `\n`.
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
        : Printing.plain(value);
  }

  private static String line(List<String> fields) {
    if (fields.size() == 1 && fields.getFirst().isEmpty()) {
      return "\"\"\n"; // an empty line would be none
    }
    return fields.stream().map(CsvText::quoted).collect(Collectors.joining(",", "", "\n"));
  }

  private static String quoted(String field) {
    boolean needsQuotes =
        field.chars().anyMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r');
    return needsQuotes ? '"' + field.replace("\"", "\"\"") + '"' : field;
  }
}
