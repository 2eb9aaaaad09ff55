package dev.verdigris.cli.input;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// How a CSV file is laid out, found in its first records: spreadsheets separate fields with what
/// the country's decimal comma leaves, and people write titles above the header.
///
/// @param headerLine which names the columns, from 1
record CsvShape(String separator, long headerLine) {
  private static final int SAMPLE_RECORDS = 200;

  /// In the order of preference where all agree: a comma also stands in texts and numbers.
  private static final List<String> SEPARATORS = List.of("\t", ";", "|", ",");

  static CsvShape of(String text) {
    Sample best =
        SEPARATORS.stream()
            .map(separator -> Sample.of(text, separator))
            .filter(sample -> sample.columns() > 1)
            .max(
                Comparator.comparingDouble(Sample::agreement)
                    .thenComparingInt(sample -> -SEPARATORS.indexOf(sample.separator())))
            .orElseGet(() -> Sample.of(text, ","));
    // Who types a table puts a blank behind each separator.
    Sample typed = Sample.of(text, best.separator() + " ");
    boolean isTyped =
        best.columns() > 1
            && typed.columns() == best.columns()
            && typed.agreement() == best.agreement();
    return new CsvShape((isTyped ? typed : best).separator(), best.headerLine());
  }

  /// All records with `separator`, however many fields they have, without empty lines.
  static CsvReader<CsvRecord> reader(String text, String separator) {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .trimWhitespacesAroundQuotes(true)
        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
        .ofCsvRecord(text);
  }

  static boolean isBlank(CsvRecord record) {
    return record.getFields().stream().allMatch(String::isBlank);
  }

  /// What the first records look like with one separator.
  private record Sample(String separator, List<CsvRecord> records) {
    static Sample of(String text, String separator) {
      var records = new ArrayList<CsvRecord>();
      try (CsvReader<CsvRecord> reader = reader(text, separator)) {
        reader.stream()
            .filter(record -> !isBlank(record))
            .limit(SAMPLE_RECORDS)
            .forEach(records::add);
      } catch (CsvParseException _) {
        // It will be said when the file is read, if this is the separator.
      } catch (IOException unexpected) {
        throw new UncheckedIOException("reading from memory", unexpected);
      }
      return new Sample(separator, records);
    }

    /// How many fields most records have.
    int columns() {
      return byFields().entrySet().stream()
          .max(
              Map.Entry.<Integer, Integer>comparingByValue()
                  .thenComparing(Map.Entry.comparingByKey()))
          .map(Map.Entry::getKey)
          .orElse(1);
    }

    /// The share of the records that have as many.
    double agreement() {
      return byFields().getOrDefault(columns(), 0) / (double) records.size();
    }

    private Map<Integer, Integer> byFields() {
      var count = new HashMap<Integer, Integer>();
      records.forEach(record -> count.merge(record.getFieldCount(), 1, Integer::sum));
      return count;
    }

    /// The first record that has something in half of the columns, and not in the first alone.
    long headerLine() {
      int columns = columns();
      return records.stream()
          .filter(
              record -> {
                long filled = record.getFields().stream().filter(field -> !field.isBlank()).count();
                boolean isTitle = filled == 1 && !record.getField(0).isBlank();
                return columns == 1 || filled * 2 >= columns && !isTitle;
              })
          .findFirst()
          .map(CsvRecord::getStartingLineNumber)
          .orElse(1L);
    }
  }
}
