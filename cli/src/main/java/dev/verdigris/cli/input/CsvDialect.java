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

/// The separator and header position of a CSV file, detected from its first records. Spreadsheets
/// choose the separator by locale, and users often put a title above the header.
///
/// @param headerLine the 1-based number of the line that contains the column names
public record CsvDialect(String separator, long headerLine) {
  private static final int SAMPLE_RECORDS = 200;

  /// In order of preference when several fit equally well. The comma is last because it also occurs
  /// in text and numbers.
  public static final List<String> SEPARATORS = List.of("\t", ";", "|", ",");

  static CsvDialect detect(String text) {
    return detect(text, SEPARATORS);
  }

  /// @param separators the candidates; the last one is used if the text has only one column
  public static CsvDialect detect(String text, List<String> separators) {
    Sample best =
        separators.stream()
            .map(separator -> Sample.detect(text, separator))
            .filter(sample -> sample.columns() > 1)
            .max(
                Comparator.comparingDouble(Sample::agreement)
                    .thenComparingInt(sample -> -SEPARATORS.indexOf(sample.separator())))
            .orElseGet(() -> Sample.detect(text, separators.getLast()));
    // Handwritten files often have a space after each separator.
    Sample spaced = Sample.detect(text, best.separator() + " ");
    boolean hasSpaces =
        best.columns() > 1
            && spaced.columns() == best.columns()
            && spaced.agreement() == best.agreement();
    return new CsvDialect((hasSpaces ? spaced : best).separator(), best.headerLine());
  }

  /// Returns the first records that are not blank, up to any malformed one.
  public static List<CsvRecord> sample(String text, String separator) {
    return Sample.detect(text, separator).records();
  }

  /// Returns a reader that skips empty lines and accepts records with any number of fields.
  static CsvReader<CsvRecord> reader(String text, String separator) {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .trimWhitespacesAroundQuotes(true)
        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
        .ofCsvRecord(text);
  }

  /// Returns the number of fields up to and including the last one with a value.
  public static int width(CsvRecord record) {
    int width = record.getFieldCount();
    while (width > 0 && record.getField(width - 1).isBlank()) {
      width--;
    }
    return width;
  }

  static boolean isBlank(CsvRecord record) {
    return record.getFields().stream().allMatch(String::isBlank);
  }

  /// The first records of the file, parsed with one candidate separator.
  private record Sample(String separator, List<CsvRecord> records) {
    static Sample detect(String text, String separator) {
      var records = new ArrayList<CsvRecord>();
      try (CsvReader<CsvRecord> reader = reader(text, separator)) {
        reader.stream()
            .filter(record -> !isBlank(record))
            .limit(SAMPLE_RECORDS)
            .forEach(records::add);
      } catch (CsvParseException _) {
        // If this separator is chosen, the error is reported when the file is read.
      } catch (IOException unexpected) {
        throw new UncheckedIOException("reading from memory", unexpected);
      }
      return new Sample(separator, records);
    }

    /// Returns the most common number of fields per record.
    int columns() {
      return recordsByFieldCount().entrySet().stream()
          .max(
              Map.Entry.<Integer, Integer>comparingByValue()
                  .thenComparing(Map.Entry.comparingByKey()))
          .map(Map.Entry::getKey)
          .orElse(1);
    }

    /// Returns the fraction of records that have the most common number of fields.
    double agreement() {
      return recordsByFieldCount().getOrDefault(columns(), 0) / (double) records.size();
    }

    private Map<Integer, Integer> recordsByFieldCount() {
      var count = new HashMap<Integer, Integer>();
      records.forEach(record -> count.merge(record.getFieldCount(), 1, Integer::sum));
      return count;
    }

    /// Returns the line of the first record that fills at least half of the columns, and not only
    /// the first column.
    long headerLine() {
      int columns = columns();
      return records.stream()
          .filter(record -> {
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
