package dev.verdigris.cli.load;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The options that describe the input. An option that is null is detected.
final class InputOptions {
  /// The quote character for `--quote none`, which Unicode guarantees not to assign.
  static final char NO_QUOTE = '\uffff';

  private static final Pattern JSON_START = Pattern.compile("\\s*(\\{|\\[\\s*[\\[\\]{])");

  enum Format {
    CSV,
    TSV,
    JSON,
    JSONL,
    NDJSON
  }

  enum Totals {
    SKIP,
    LOAD
  }

  enum DateOrder {
    DMY,
    MDY
  }

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "Input format: csv, tsv, json, or jsonl (also ndjson). Default: detected.")
  @Nullable Format format;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      converter = EncodingConverter.class,
      description = "Character encoding, such as UTF-8 or windows-1250. Default: detected.")
  @Nullable Charset encoding;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      converter = CharacterConverter.class,
      description = "Field delimiter: a character, or tab. Default: detected.")
  @Nullable Character delimiter;

  @Option(
      names = "--quote",
      paramLabel = "CHAR",
      converter = CharacterConverter.class,
      description = "Quote character, or none. Default: the double quote.")
  char quote = '"';

  @Option(
      names = "--header-line",
      paramLabel = "N",
      description =
          "Line that contains the column names, or 0 if there is none. Default: detected.")
  @Nullable Long headerLine;

  @Option(
      names = "--columns",
      paramLabel = "NAME",
      split = ",",
      description = "Column for each CSV field, instead of the header's names. - skips a field.")
  List<String> columns = new ArrayList<>();

  @Option(
      names = "--trim",
      negatable = true,
      description =
          "Remove the spaces around unquoted fields. Default: if the header has such spaces.")
  @Nullable Boolean trim;

  @Option(
      names = "--null",
      paramLabel = "TEXT",
      description = "CSV field that means NULL, such as NA. Repeatable. Default: an empty field.")
  List<String> nulls = new ArrayList<>();

  @Option(
      names = "--allow-short-rows",
      description = "Treat fields that are missing at the end of a CSV row as empty.")
  boolean allowsShortRows;

  @Option(
      names = "--totals",
      paramLabel = "ACTION",
      description =
          "What to do with a last CSV row that is labeled as a total: skip or load. Default: fail.")
  @Nullable Totals totals;

  @Option(names = "--keep-crlf", description = "Do not convert CRLF inside quoted fields to LF.")
  boolean keepsCrlf;

  @Option(
      names = "--decimal",
      paramLabel = "MARK",
      description = "Decimal mark: point or comma. Default: detected.")
  @Nullable DecimalMark decimal;

  @Option(
      names = "--date-order",
      paramLabel = "ORDER",
      description = "Order of dates such as 01/02/2026 in date columns: dmy or mdy.")
  @Nullable DateOrder dateOrder;

  @Option(
      names = "--rows-key",
      paramLabel = "KEY",
      description = "Read the rows from the array under this key of a JSON object.")
  @Nullable String rowsKey;

  InputOptions() {}

  /// Returns whether neither a header nor an option names the fields.
  boolean lacksNames() {
    return headerLine != null && headerLine == 0 && columns.isEmpty();
  }

  /// Starts reading the records of a source.
  ///
  /// @param isColumn tests whether a name denotes a column, which helps to find the header
  RecordReader open(Source source, Path file, Predicate<String> isColumn, Consumer<String> notices)
      throws IOException {
    var text = new DecodingReader(source, encoding, notices);
    Format actual = format == null ? detectFormat(file, text.peek()) : format;
    if (actual == Format.CSV || actual == Format.TSV) {
      Character specified =
          delimiter == null && format == Format.TSV ? (Character) '\t' : delimiter;
      CsvLayout layout = CsvLayout.detect(text, specified, this, isColumn);
      return new CsvRecords(text, layout, this, isColumn, notices);
    }
    if (!columns.isEmpty()) {
      throw new LoadException("--columns applies only to CSV and TSV, but the input is JSON");
    }
    return new JsonRecords(text, actual == Format.JSON, rowsKey);
  }

  private static Format detectFormat(Path file, String start) {
    String name = file.toString().toLowerCase(Locale.ROOT);
    for (Format each : Format.values()) {
      if (name.endsWith("." + each.name().toLowerCase(Locale.ROOT))) {
        return each;
      }
    }
    return JSON_START.matcher(start).lookingAt() ? Format.JSON : Format.CSV;
  }

  static final class CharacterConverter implements ITypeConverter<Character> {
    @Override
    public Character convert(String text) {
      return switch (text) {
        case "tab", "\\t" -> '\t';
        case "none" -> NO_QUOTE;
        default -> {
          if (text.length() != 1 || text.equals("\n") || text.equals("\r")) {
            throw new TypeConversionException(
                "expected one character, but got " + LoadException.quote(text));
          }
          yield text.charAt(0);
        }
      };
    }
  }

  static final class EncodingConverter implements ITypeConverter<Charset> {
    @Override
    public Charset convert(String name) {
      try {
        return Charset.forName(name);
      } catch (IllegalArgumentException _) {
        throw new TypeConversionException(
            "unknown encoding '" + name + "'; use a name such as UTF-8 or windows-1250");
      }
    }
  }
}
