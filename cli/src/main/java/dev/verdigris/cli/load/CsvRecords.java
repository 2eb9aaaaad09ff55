package dev.verdigris.cli.load;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import dev.verdigris.cli.load.InputRecord.Blank;
import dev.verdigris.net.FailureReason;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads CSV and TSV. It skips the lines above the header, empty rows, repetitions of the header,
/// and columns that have neither a name nor values.
final class CsvRecords implements RecordReader {
  /// The end-of-file character of MS-DOS, which some exports still append.
  private static final String CONTROL_Z = "\u001a";

  private static final Pattern YEAR = Pattern.compile("(19|20)\\d\\d");

  /// The labels that spreadsheets in several languages give to a row of totals.
  private static final Pattern TOTAL =
      Pattern.compile(
          "(?iu)\\h*((grand )?total[es]?("
              + " g[eé]n[eé]ral)?|totaal|sum|summe|gesamt(ergebnis|summe)?)\\h*:?\\h*");

  private final CsvLayout layout;
  private final InputOptions options;
  private final Consumer<String> notices;
  private final Fields fields = new Fields();
  private final Iterator<InputRecord> records;
  private final List<String> header = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private long namesLine = 1;
  private @Nullable InputRecord lookahead;

  /// The positions of the fields that have no name, and so must be empty.
  private final int[] unnamed;

  /// The number of fields up to and including the last named one.
  private final int required;

  /// @param isColumn tests whether a name denotes a column of the table
  CsvRecords(
      Reader text,
      CsvLayout layout,
      InputOptions options,
      Predicate<String> isColumn,
      Consumer<String> notices) {
    this.layout = layout;
    this.options = options;
    this.notices = notices;
    records =
        CsvReader.builder()
            .fieldSeparator(layout.delimiter())
            .quoteCharacter(options.quote)
            .trimWhitespacesAroundQuotes(layout.isPadded())
            .allowUnclosedQuote(false)
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .maxBufferSize(RECORD_CHARS_MAX)
            .build(fields, text)
            .iterator();
    if (layout.headerLine() > 0) {
      readHeader();
      if (options.headerLine == null && header.stream().noneMatch(isColumn)) {
        rejectValuesAsHeader();
      }
    }
    names.addAll(options.columns.isEmpty() ? header : options.columns);
    var blank = new ArrayList<Integer>();
    int named = 0;
    for (int i = 0; i < names.size(); i++) {
      if (!options.columns.isEmpty() && names.get(i).equals("-")) {
        names.set(i, "");
        named = i + 1;
      } else if (!names.get(i).isBlank()) {
        named = i + 1;
      } else if (layout.hasValues(i)) {
        names.set(i, "column_" + (i + 1));
        notices.accept("field " + (i + 1) + " has no name, and is read as " + names.get(i));
        named = i + 1;
      } else {
        names.set(i, "");
        blank.add(i);
      }
    }
    unnamed = blank.stream().mapToInt(Integer::intValue).toArray();
    required = named;
  }

  private void readHeader() {
    InputRecord record = nextNonBlank();
    boolean hasTitle = false;
    while (record != null && record.line() < layout.headerLine()) {
      hasTitle = true;
      record = nextNonBlank();
    }
    if (record == null) {
      throw new LoadException(
          hasTitle
              ? "the input ends before line " + layout.headerLine() + "; correct --header-line"
              : "the input is empty; expected a header with the column names");
    }
    namesLine = record.line();
    if (hasTitle && options.headerLine == null) {
      notices.accept(
          "skipped the text above the header in line "
              + namesLine
              + "; if the header is elsewhere, specify --header-line");
    }
    for (int i = 0; i < record.size(); i++) {
      header.add(name(record.field(i)));
    }
  }

  /// Keeps the first row of a file without a header from being lost. A header may contain years,
  /// and other numbers if it also has text above a column of numbers.
  private void rejectValuesAsHeader() {
    boolean hasText = false;
    String number = null;
    for (int i = 0; i < header.size(); i++) {
      String name = header.get(i);
      if (DecimalMark.isNumber(name)) {
        number = number == null && !YEAR.matcher(name).matches() ? name : number;
      } else if (!name.isEmpty()) {
        if (layout.hasOnlyNumbers(i)) {
          return;
        }
        hasText = true;
      }
    }
    if (number != null || !hasText) {
      throw LoadException.inLine(
          namesLine,
          ("expected column names, but found %s; if there is no header, specify --header-line 0"
                  + " and --columns, or else --header-line %d")
              .formatted(
                  number == null ? "only numbers" : "the number " + LoadException.quote(number),
                  namesLine));
    }
  }

  private static String name(Object field) {
    return field instanceof String text
        ? text.replaceAll("[\\ufeff\\u200b]", "").replaceAll("^[\\h\\v]+|[\\h\\v]+$", "")
        : "";
  }

  @Override
  public List<String> names() {
    return names;
  }

  @Override
  public long namesLine() {
    return namesLine;
  }

  @Override
  public boolean impliesDecimalPoint() {
    return layout.delimiter() == ',';
  }

  @Override
  public @Nullable InputRecord next() {
    InputRecord record = nextNonBlank();
    while (record != null && repeatsHeader(record)) {
      notices.accept("skipped rows that repeat the header");
      record = nextNonBlank();
    }
    if (record == null || skipsTotals(record)) {
      return null;
    }
    if (record.size() < required && !options.allowsShortRows) {
      throw wrongLength(record, "add the missing fields, or specify --allow-short-rows");
    }
    for (int i = names.size(); i < record.size(); i++) {
      if (!isBlank(record.field(i))) {
        throw wrongLength(record, "put fields that contain the delimiter in quotes");
      }
    }
    for (int i : unnamed) {
      if (!isBlank(record.field(i))) {
        throw LoadException.inLine(
            record.line(),
            "field " + (i + 1) + " has a value, but no name in the header; specify --columns");
      }
    }
    return record.size() < required ? padded(record) : record;
  }

  /// Returns whether this is the last row, is labeled as a total, and is to be skipped.
  private boolean skipsTotals(InputRecord record) {
    int first = 0;
    while (first < record.size() - 1 && isBlank(record.field(first))) {
      first++;
    }
    if (options.totals == InputOptions.Totals.LOAD
        || !(record.field(first) instanceof String label)
        || label.isEmpty()
        || "tTsSgG ".indexOf(label.charAt(0)) < 0 // avoids the pattern for most rows
        || !TOTAL.matcher(label).matches()) {
      return false;
    }
    lookahead = nextNonBlank();
    if (lookahead == null && options.totals == null) {
      throw LoadException.inLine(
          record.line(),
          "the last row is labeled "
              + LoadException.quote(label)
              + " and may hold the totals of the others; specify --totals skip or --totals load");
    }
    return lookahead == null;
  }

  private InputRecord padded(InputRecord record) {
    var all = new Object[required];
    Arrays.setAll(all, i -> i < record.size() ? record.field(i) : Blank.EMPTY);
    return new InputRecord(record.line(), all, record.chars());
  }

  private LoadException wrongLength(InputRecord record, String remedy) {
    return LoadException.inLine(
        record.line(),
        "expected %d fields as in %s, but found %d; %s"
            .formatted(
                required,
                options.columns.isEmpty() ? "the header in line " + namesLine : "--columns",
                record.size(),
                remedy));
  }

  /// Detects the header of another file that was appended to this one.
  private boolean repeatsHeader(InputRecord record) {
    if (header.size() < 2
        || record.size() != header.size()
        || !(record.field(1) instanceof String second && second.contains(header.get(1)))) {
      return false;
    }
    for (int i = 0; i < header.size(); i++) {
      if (!header.get(i).equals(name(record.field(i)))) {
        return false;
      }
    }
    return true;
  }

  private @Nullable InputRecord nextNonBlank() {
    if (lookahead != null) {
      InputRecord next = lookahead;
      lookahead = null;
      return next;
    }
    try {
      while (records.hasNext()) {
        InputRecord record = records.next();
        for (int i = 0; i < record.size() && record.line() >= layout.firstLine(); i++) {
          if (!isBlank(record.field(i)) || record.field(i) == Blank.NULL) {
            return record;
          }
        }
      }
      return null;
    } catch (CsvParseException malformed) {
      throw explain(malformed);
    } catch (UncheckedIOException failure) {
      throw LoadException.inLine(fields.line(), "cannot read the input: " + failure.getCause());
    }
  }

  private static boolean isBlank(Object field) {
    return !(field instanceof String text) || text.isBlank() || text.equals(CONTROL_Z);
  }

  private LoadException explain(CsvParseException malformed) {
    Throwable cause = malformed.getCause() == null ? malformed : malformed.getCause();
    if (cause instanceof LoadException located) {
      return located;
    }
    String detail = FailureReason.of(cause);
    String problem =
        detail.contains("after closing quote")
            ? "text follows a closing quote"
            : detail.contains("buffer size")
                ? "a field is longer than 8 MiB, or its quote is not closed"
                : detail.contains("nclosed") ? "a quote is not closed" : detail;
    return LoadException.inLine(
        fields.line(),
        problem
            + "; write a quote inside a quoted field twice, or specify --quote none if fields"
            + " are not quoted");
  }

  /// Collects the fields of each record.
  private final class Fields extends AbstractBaseCsvCallbackHandler<InputRecord> {
    private final Object[] values = new Object[FIELDS_MAX];
    private int count;
    private int chars;

    long line() {
      return Math.max(1, getStartingLineNumber());
    }

    @Override
    protected void handleBegin(long line) {
      count = 0;
      chars = 0;
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean quoted) {
      chars += length;
      if (chars > RECORD_CHARS_MAX) {
        throw LoadException.inLine(line(), "the row is longer than the limit of 8 MiB");
      }
      if (index >= FIELDS_MAX) {
        if (length == 0) {
          return;
        }
        throw LoadException.inLine(line(), "the row has more than " + FIELDS_MAX + " fields");
      }
      values[count++] = value(new String(buffer, offset, length), quoted);
    }

    private Object value(String written, boolean quoted) {
      if (!quoted) {
        String text = layout.isPadded() ? written.strip() : written;
        return options.nulls.contains(text) ? Blank.NULL : blankOr(text);
      }
      if (layout.quotesEverything() && options.nulls.contains(written)) {
        return Blank.NULL;
      }
      String text = layout.usesCrlf() ? written.replace("\r\n", "\n") : written;
      return layout.quotesEverything() ? blankOr(text) : text;
    }

    /// With `--null`, an empty field is empty text.
    private Object blankOr(String text) {
      return text.isEmpty() && options.nulls.isEmpty() ? Blank.EMPTY : text;
    }

    @Override
    protected InputRecord buildRecord() {
      return new InputRecord(line(), Arrays.copyOf(values, count), chars);
    }
  }
}
