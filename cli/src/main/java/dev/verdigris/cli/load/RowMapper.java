package dev.verdigris.cli.load;

import dev.verdigris.cli.load.InputRecord.Blank;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Assigns the fields of each record to the table's columns, and converts them.
final class RowMapper {
  /// @param conflictKey the columns that identify an existing row; empty without `--upsert`
  /// @param skippedRows the number of leading rows that an earlier run has loaded
  record Rules(List<Integer> conflictKey, boolean ignoresUnknown, long skippedRows) {}

  /// The limits on the records that are read ahead to find the decimal marks.
  private static final int SAMPLE_RECORDS = 1_000;

  private static final int SAMPLE_CHARS = 1 << 20;
  private static final int NO_COLUMN = -1;

  private final RecordReader records;
  private final TargetTable table;
  private final List<ValueConverter> converters;
  private final Rules rules;
  private final Consumer<String> notices;
  private final Queue<InputRecord> sample = new ArrayDeque<>();

  /// The value of each column when a record has no field for it.
  private final Object[] omitted;

  private int[] columnOfField = {};
  private long rows;

  /// Checks the header, and reads the first records.
  ///
  /// @param converters one for each column of the table
  RowMapper(
      RecordReader records,
      TargetTable table,
      List<ValueConverter> converters,
      Rules rules,
      Consumer<String> notices) {
    this.records = records;
    this.table = table;
    this.converters = converters;
    this.rules = rules;
    this.notices = notices;
    omitted = new Object[converters.size()];
    Arrays.fill(omitted, Blank.ABSENT);
    mapNewFields();
    requireDistinctColumns();
    for (long chars = 0; sample.size() < SAMPLE_RECORDS && chars < SAMPLE_CHARS; ) {
      InputRecord record = read();
      if (record == null) {
        break;
      }
      sample.add(record);
      chars += record.chars();
      observe(record);
    }
  }

  private @Nullable InputRecord read() {
    InputRecord record = records.next();
    if (records.names().size() > columnOfField.length) {
      mapNewFields();
    }
    return record;
  }

  private void mapNewFields() {
    List<String> names = records.names();
    int known = columnOfField.length;
    columnOfField = Arrays.copyOf(columnOfField, names.size());
    for (int field = known; field < names.size(); field++) {
      int column = columnOf(names.get(field));
      columnOfField[field] = column;
      // NULL is equivalent here, and lets rows with different JSON keys share a statement.
      if (column != NO_COLUMN
          && rules.conflictKey().isEmpty()
          && !table.columns().get(column).hasDefault()) {
        omitted[column] = Blank.NULL;
      }
    }
    if (!names.isEmpty() && Arrays.stream(columnOfField).allMatch(column -> column == NO_COLUMN)) {
      throw LoadException.inLine(
          records.namesLine(), "no field is a writable column of table " + table.name());
    }
  }

  private int columnOf(String name) {
    if (name.isEmpty()) {
      return NO_COLUMN;
    }
    int column = table.indexOf(name);
    if (column < 0 && !rules.ignoresUnknown()) {
      throw LoadException.inLine(
          records.namesLine(),
          table.describeUnknown(name)
              + (records instanceof CsvRecords
                  ? "; specify the columns with --columns, or skip the field with --ignore-unknown"
                  : "; rename the key, or skip it with --ignore-unknown"));
    }
    if (column < 0 || table.columns().get(column).isGenerated()) {
      notices.accept(
          "skipped the field "
              + LoadException.quote(name)
              + (column < 0 ? ", which is not a column" : ", which is a generated column"));
      return NO_COLUMN;
    }
    return column;
  }

  private void requireDistinctColumns() {
    var seen = new ArrayList<Integer>();
    for (int column : columnOfField) {
      if (column != NO_COLUMN && seen.contains(column)) {
        throw LoadException.inLine(
            records.namesLine(),
            "fields %d and %d are both named %s; give them different names with --columns"
                .formatted(
                    seen.indexOf(column) + 1,
                    seen.size() + 1,
                    LoadException.quote(table.columns().get(column).name())));
      }
      seen.add(column);
    }
  }

  private void observe(InputRecord record) {
    for (int field = 0; field < columnOfField.length; field++) {
      if (columnOfField[field] != NO_COLUMN) {
        converters.get(columnOfField[field]).observe(record.field(field));
      }
    }
  }

  /// Returns the next row, or null at the end.
  @Nullable Row next() {
    while (true) {
      InputRecord record = sample.isEmpty() ? read() : sample.remove();
      if (record == null) {
        if (rows < rules.skippedRows()) {
          throw new LoadException("the input has only " + rows + " rows; correct --resume-after");
        }
        return null;
      }
      if (++rows > rules.skippedRows()) {
        return map(record);
      }
      observe(record);
    }
  }

  private Row map(InputRecord record) {
    Object[] values = omitted.clone();
    for (int field = 0; field < columnOfField.length; field++) {
      int column = columnOfField[field];
      if (column == NO_COLUMN || record.field(field) == Blank.ABSENT) {
        continue;
      }
      if (!(values[column] instanceof Blank)) {
        throw invalid(record, column, "two keys of the object denote this column; remove one");
      }
      try {
        values[column] = converters.get(column).convert(record.field(field));
      } catch (LoadException invalid) {
        throw invalid(record, column, invalid.problem());
      }
    }
    for (int column : rules.conflictKey()) {
      if (values[column] == Blank.ABSENT) {
        throw invalid(
            record,
            column,
            "--upsert needs this key column; add it, or specify another with --key");
      }
    }
    return new Row(rows, record.line(), values);
  }

  private LoadException invalid(InputRecord record, int index, String problem) {
    return LoadException.inColumn(
        location(record.line(), rows), table.columns().get(index).name(), problem);
  }

  /// Describes where a row is. JSON may have all its rows in one line. Thread-safe.
  String location(long line, long row) {
    return "line " + line + (records instanceof JsonRecords && row != line ? ", row " + row : "");
  }
}
