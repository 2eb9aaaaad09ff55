package dev.verdigris.cli.load;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the records of an input one at a time. All methods throw [LoadException] for malformed
/// input.
sealed interface RecordReader permits CsvRecords, JsonRecords {
  /// The most fields in a record, which is SQLite's limit on columns.
  int FIELDS_MAX = 2_000;

  /// The most characters in a record. A node accepts rows of up to 8 MiB.
  int RECORD_CHARS_MAX = 8 << 20;

  /// Returns the names of the fields; a field with an empty name is skipped. In JSON, the list
  /// grows whenever a record has a new key.
  List<String> names();

  /// Returns the line in which the most recent names were found.
  long namesLine();

  /// Returns the next record, or null at the end.
  @Nullable InputRecord next();

  /// Returns whether `1.234` has a decimal point unless other numbers contradict that.
  boolean impliesDecimalPoint();
}
