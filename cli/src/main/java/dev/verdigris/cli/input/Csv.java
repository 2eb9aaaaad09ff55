package dev.verdigris.cli.input;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses CSV with a header, in the layout that [CsvDialect] detects. Every value is text, and the
/// record number is the primary key. Spreadsheet artifacts are skipped: empty records, and trailing
/// columns that have no name or values.
final class Csv {
  private Csv() {}

  static Table parse(String text, String source) {
    CsvDialect dialect = CsvDialect.detect(text);
    var records = new ArrayList<CsvRecord>();
    try (CsvReader<CsvRecord> reader = CsvDialect.reader(text, dialect.separator())) {
      for (CsvRecord record : reader) {
        if (record.getStartingLineNumber() >= dialect.headerLine() && !CsvDialect.isBlank(record)) {
          Inputs.checkRowLimit(records.size() - 1, source);
          records.add(record);
        }
      }
    } catch (CsvParseException malformed) {
      throw new InputException(source + " is not CSV: " + malformed.getMessage());
    } catch (IOException unexpected) {
      throw new UncheckedIOException("reading from memory", unexpected);
    }
    if (records.isEmpty()) {
      throw new InputException(source + " is empty; its first line must contain the column names");
    }
    Table table = table(records, source);
    return dialect.headerLine() == 1
        ? table
        : table.withSourceNote("header in line " + dialect.headerLine());
  }

  private static Table table(List<CsvRecord> records, String source) {
    List<String> header = records.getFirst().getFields();
    int width = records.stream().mapToInt(CsvDialect::width).max().orElse(0);
    List<Column> columns =
        ColumnNames.of(header.subList(0, Math.min(width, header.size()))).stream()
            .map(name -> Column.of(name, "TEXT"))
            .toList();
    var rows = new ArrayList<List<@Nullable Object>>();
    for (CsvRecord record : records.subList(1, records.size())) {
      if (CsvDialect.width(record) > columns.size() || record.getFieldCount() < columns.size()) {
        throw new InputException(
            source
                + " is not CSV: line "
                + record.getStartingLineNumber()
                + " has "
                + record.getFieldCount()
                + " fields, but the header in line "
                + records.getFirst().getStartingLineNumber()
                + " has "
                + header.size());
      }
      var row = new ArrayList<@Nullable Object>();
      row.add(rows.size() + 1L);
      row.addAll(record.getFields().subList(0, columns.size()));
      rows.add(row);
    }
    return new Table("input", source, ColumnNames.withGeneratedKey(columns), rows);
  }
}
