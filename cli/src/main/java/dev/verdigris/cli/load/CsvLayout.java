package dev.verdigris.cli.load;

import static dev.verdigris.cli.input.CsvDialect.width;

import de.siegmar.fastcsv.reader.CsvRecord;
import dev.verdigris.cli.input.CsvDialect;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How a CSV file is laid out, according to the options or else to its beginning.
///
/// @param headerLine the line of the column names, or 0 if there is none
/// @param firstLine the first line that is not Excel's `sep=` line
/// @param isPadded whether spaces around unquoted fields are removed
/// @param usesCrlf whether every line ends with CRLF, so that a CRLF in a field stands for LF
/// @param quotesEverything whether every field is quoted, so that `""` is just an empty field
/// @param sample the first records below the header
record CsvLayout(
    char delimiter,
    long headerLine,
    long firstLine,
    boolean isPadded,
    boolean usesCrlf,
    boolean quotesEverything,
    List<CsvRecord> sample) {
  private static final Pattern SEP_LINE = Pattern.compile("(?i)\"?sep=(.)\"?[,;\\t]*(?=[\\r\\n])");
  private static final Pattern LONE_LINE_FEED = Pattern.compile("(?<!\\r)\\n");

  /// @param specified the delimiter, or null to detect it
  /// @param isColumn tests whether a name denotes a column of the table
  static CsvLayout detect(
      DecodingReader input,
      @Nullable Character specified,
      InputOptions options,
      Predicate<String> isColumn)
      throws IOException {
    String text = input.peek();
    if (!input.isFullyDecoded() && text.lastIndexOf('\n') > 0) {
      text = text.substring(0, text.lastIndexOf('\n') + 1);
    }
    List<String> delimiters = CsvDialect.SEPARATORS;
    Matcher sep = SEP_LINE.matcher(text);
    boolean hasSepLine = sep.lookingAt();
    if (hasSepLine) {
      delimiters = List.of(sep.group(1));
      text = text.substring(sep.end());
    }
    if (specified != null) {
      delimiters = List.of(specified.toString());
    }
    if (delimiters.contains(String.valueOf(options.quote))) {
      throw new LoadException("the delimiter and the quote must be different characters");
    }
    // The sampler knows only the double quote.
    String quoted =
        options.quote == '"' ? text : text.replace('"', '_').replace(options.quote, '"');
    CsvDialect dialect = findHeader(quoted, delimiters, options, isColumn);
    String delimiter = dialect.separator().substring(0, 1);
    long headerLine = options.headerLine == null ? dialect.headerLine() : options.headerLine;
    return new CsvLayout(
        delimiter.charAt(0),
        headerLine,
        hasSepLine ? 2 : 1,
        options.trim == null ? isPadded(quoted, delimiter, headerLine) : options.trim,
        !options.keepsCrlf && !LONE_LINE_FEED.matcher(text).find(),
        quotesEverything(quoted, delimiter, headerLine),
        CsvDialect.sample(quoted, delimiter).stream()
            .filter(record -> record.getStartingLineNumber() > headerLine)
            .toList());
  }

  /// Prefers the record with the most column names, and otherwise relies on the file's structure.
  private static CsvDialect findHeader(
      String text, List<String> delimiters, InputOptions options, Predicate<String> isColumn) {
    String structural =
        delimiters.contains(";") && isColumnWithDecimalCommas(text)
            ? ";"
            : CsvDialect.detect(text, delimiters).separator().substring(0, 1);
    CsvDialect best = new CsvDialect(structural, firstFullLine(text, structural));
    if (options.headerLine != null && options.headerLine == 0) {
      return best;
    }
    long mostNames = 0;
    for (String delimiter : options.columns.isEmpty() ? delimiters : List.<String>of()) {
      for (CsvRecord record : CsvDialect.sample(text, delimiter)) {
        long names = record.getFields().stream().filter(isColumn).count();
        boolean breaksTie =
            names > 0
                && names == mostNames
                && delimiter.equals(structural)
                && record.getStartingLineNumber() == best.headerLine();
        if (names > mostNames || breaksTie) {
          mostNames = names;
          best = new CsvDialect(delimiter, record.getStartingLineNumber());
        }
      }
    }
    return mostNames > 0 || options.headerLine != null
        ? best
        : new CsvDialect(
            structural, checkTitle(CsvDialect.sample(text, structural), best.headerLine()));
  }

  /// Keeps a header with unnamed columns from being skipped as a title, with the rows below it.
  ///
  /// @param line that of the first record that fills the table's width
  /// @return the line of the header
  /// @throws LoadException if an earlier record is as likely to be the header
  private static long checkTitle(List<CsvRecord> records, long line) {
    int at = (int) records.stream().filter(each -> each.getStartingLineNumber() < line).count();
    for (int i = 0; i < at && at < records.size(); i++) {
      CsvRecord record = records.get(i);
      int columns = width(records.get(at));
      long names = record.getFields().stream().filter(field -> !field.isBlank()).count();
      boolean namesMost = 2 * names > columns;
      boolean hasGap = followsGap(records, at);
      boolean mayBeHeader =
          !hasNumber(record)
              && !followsGap(records, i + 1)
              && (names == 1
                  ? columns == 2
                      && record.getFieldCount() == 2
                      && !hasGap
                      && (hasNumber(records.get(at)) || !precedesNumbers(records, at))
                  : record.getFieldCount() >= columns - 1
                      && (namesMost || !hasGap && names == width(record)));
      if (mayBeHeader && namesMost && !hasGap && record.getFieldCount() >= columns) {
        return record.getStartingLineNumber();
      }
      if (mayBeHeader) {
        throw LoadException.inLine(
            record.getStartingLineNumber(),
            "this may be a title, or a header that lacks some names; specify --header-line %d or --header-line %d"
                .formatted(record.getStartingLineNumber(), line));
      }
    }
    return line;
  }

  private static boolean followsGap(List<CsvRecord> records, int i) {
    return i > 0
        && records.get(i).getStartingLineNumber() > records.get(i - 1).getStartingLineNumber() + 1;
  }

  private static boolean precedesNumbers(List<CsvRecord> records, int i) {
    return i + 1 < records.size() && hasNumber(records.get(i + 1));
  }

  /// Returns whether the text is one name above numbers, some of which have an unquoted comma.
  private static boolean isColumnWithDecimalCommas(String text) {
    List<CsvRecord> split = CsvDialect.sample(text, ",");
    List<CsvRecord> whole = CsvDialect.sample(text, ";");
    return whole.size() > 1
        && split.stream().anyMatch(record -> record.getFieldCount() > 1)
        && split.getFirst().getFieldCount() == 1
        && whole.stream()
            .skip(1)
            .allMatch(record ->
                record.getFieldCount() == 1
                    && DecimalMark.COMMA.normalize(record.getField(0).strip()) != null);
  }

  /// Returns the line of the header according to the file's structure. A title may contain the
  /// delimiter, so a later record is the header if it is wider than all before it, has no number,
  /// and either follows an empty line or precedes numbers.
  private static long firstFullLine(String text, String delimiter) {
    long line = CsvDialect.detect(text, List.of(delimiter)).headerLine();
    List<CsvRecord> records = CsvDialect.sample(text, delimiter);
    int widest = 0;
    for (int i = 0; i + 1 < records.size(); i++) {
      CsvRecord record = records.get(i);
      if (width(record) > widest
          && record.getStartingLineNumber() >= line
          && !hasNumber(record)
          && (followsGap(records, i) || precedesNumbers(records, i))
          && records.get(i + 1).getFieldCount() >= width(record)) {
        return record.getStartingLineNumber();
      }
      boolean isTitle =
          record.getStartingLineNumber() <= line
              && hasTwoParts(record)
              && !hasTwoParts(records.get(i + 1));
      widest = Math.max(widest, isTitle ? 2 : width(record));
    }
    return line;
  }

  /// Returns whether the first field and exactly one other have a value, as in `Sales;;;2026`.
  private static boolean hasTwoParts(CsvRecord record) {
    return !record.getField(0).isBlank()
        && record.getFields().stream().filter(field -> !field.isBlank()).count() == 2;
  }

  private static boolean hasNumber(CsvRecord record) {
    return record.getFields().stream().anyMatch(field -> DecimalMark.isNumber(field.strip()));
  }

  /// Returns whether a space follows each delimiter of the header.
  private static boolean isPadded(String text, String delimiter, long headerLine) {
    String header = text.lines().skip(Math.max(0, headerLine - 1)).findFirst().orElse("");
    return !delimiter.equals(" ")
        && header.contains(delimiter + " ")
        && !header.replace(delimiter + " ", "").contains(delimiter);
  }

  private static boolean quotesEverything(String text, String delimiter, long headerLine) {
    String table = text.lines().skip(Math.max(0, headerLine - 1)).collect(Collectors.joining("\n"));
    // The last field of the sample may be cut off.
    return table
        .replaceAll("(?:\"[^\"]*+(?:\"|\\z))++", "\"")
        .lines()
        .filter(line -> !line.replace(delimiter, "").isBlank())
        .flatMap(line -> Stream.of(line.split(Pattern.quote(delimiter), -1)))
        .allMatch(field -> field.strip().equals("\""));
  }

  /// Returns whether a field has values in the sample, and all of them are numbers.
  boolean hasOnlyNumbers(int field) {
    return hasValues(field)
        && sample.stream()
            .filter(record -> field < record.getFieldCount())
            .map(record -> record.getField(field).strip())
            .allMatch(value -> value.isEmpty() || DecimalMark.isNumber(value));
  }

  /// Returns whether a field has a value in any record of the sample.
  boolean hasValues(int field) {
    return sample.stream()
        .anyMatch(record -> field < record.getFieldCount() && !record.getField(field).isBlank());
  }
}
