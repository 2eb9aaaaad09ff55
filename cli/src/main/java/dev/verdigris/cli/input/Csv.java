package dev.verdigris.cli.input;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CSV with a header, as [CsvShape] finds it. Every value is text, as CSV has no types; the number
/// of the record is the key. What spreadsheets leave behind is passed over: empty records, and
/// columns at the right without a name or a value.
final class Csv {
  private Csv() {}

  static Table parse(String text, String source) {
    CsvShape shape = CsvShape.of(text);
    var records = new ArrayList<CsvRecord>();
    try (CsvReader<CsvRecord> reader = CsvShape.reader(text, shape.separator())) {
      for (CsvRecord record : reader) {
        if (record.getStartingLineNumber() >= shape.headerLine() && !CsvShape.isBlank(record)) {
          Inputs.requireRoom(records.size() - 1, source);
          records.add(record);
        }
      }
    } catch (CsvParseException malformed) {
      throw new InputException(source + " is not CSV: " + malformed.getMessage());
    } catch (IOException unexpected) {
      throw new UncheckedIOException("reading from memory", unexpected);
    }
    if (records.isEmpty()) {
      throw new InputException(source + " is empty; its first line must name the columns");
    }
    Table table = table(records, source);
    return shape.headerLine() == 1 ? table : table.readAs("header in line " + shape.headerLine());
  }

  private static Table table(List<CsvRecord> records, String source) {
    List<String> header = records.getFirst().getFields();
    int width = records.stream().mapToInt(Csv::filled).max().orElse(0);
    List<Column> columns =
        ColumnNames.of(header.subList(0, Math.min(width, header.size()))).stream()
            .map(name -> Column.of(name, "TEXT"))
            .toList();
    var rows = new ArrayList<List<@Nullable Object>>();
    for (CsvRecord record : records.subList(1, records.size())) {
      if (filled(record) > columns.size() || record.getFieldCount() < columns.size()) {
        throw new InputException(
            source
                + " is not CSV: line "
                + record.getStartingLineNumber()
                + " has "
                + record.getFieldCount()
                + " fields, and the header in line "
                + records.getFirst().getStartingLineNumber()
                + " has "
                + header.size());
      }
      var row = new ArrayList<@Nullable Object>();
      row.add(rows.size() + 1L);
      row.addAll(record.getFields().subList(0, columns.size()));
      rows.add(row);
    }
    return new Table("input", source, ColumnNames.numbered(columns), rows);
  }

  /// The number of fields up to the last that holds something.
  private static int filled(CsvRecord record) {
    int count = record.getFieldCount();
    while (count > 0 && record.getField(count - 1).isBlank()) {
      count--;
    }
    return count;
  }
}
