package dev.verdigris.cli.load;

import dev.verdigris.cli.load.InputRecord.Blank;
import dev.verdigris.cli.load.InputRecord.Json;
import dev.verdigris.cli.load.TargetTable.Column;
import dev.verdigris.sql.Name;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Derives a table from all records of the input. A column is `INTEGER`, `REAL` or `BOOLEAN` only
/// if that type preserves every one of its values, and otherwise `TEXT`.
final class TableInference {
  /// @param marks the decimal marks of the numeric columns, by name
  record Result(TargetTable table, String sql, Map<String, DecimalMark> marks) {}

  /// Matches telephone numbers and IPv4 addresses, which can look like signed or grouped numbers.
  private static final Pattern IDENTIFIER =
      Pattern.compile("\\+[\\d ]+|\\d+( \\d+)+|\\d+(\\.\\d+){3}");

  /// Matches a telephone number, whose sign must be kept whatever the other values are.
  private static final Pattern TELEPHONE = Pattern.compile("\\+[\\d ]{7,}");

  /// Matches a number with a currency or unit, or with the sign as accountants write it.
  private static final Pattern AMOUNT =
      Pattern.compile(
          "[(+\u2212-]?(\\p{Lu}{0,2}\\p{Sc}\\h?|\\p{L}{2,3}\\.?\\h)?[(\u2212-]?\\d[\\d.,'\u2019\\h]{0,40}"
              + "[\\p{Sc}\\p{L}%°]{0,3}[)-]?");

  /// The number of leading values that show whether a column consists mostly of numbers.
  private static final int SAMPLE_VALUES = 1_000;

  private static final String KEY = "id";

  private final NumberReader.Context numbers;

  /// The columns by folded name, because JSON keys may differ in letter case between rows.
  private final Map<String, Values> columns = new LinkedHashMap<>();

  private long rows;

  /// Reads all records.
  ///
  /// @param progress receives the number of records so far
  TableInference(RecordReader records, NumberReader.Context numbers, LongConsumer progress) {
    this.numbers = numbers;
    var byField = new ArrayList<Values>();
    addFields(records.names(), byField);
    for (InputRecord record = records.next(); record != null; record = records.next()) {
      addFields(records.names(), byField);
      for (int i = 0; i < byField.size(); i++) {
        byField.get(i).add(record.field(i), record.line());
      }
      progress.accept(++rows);
    }
  }

  private void addFields(List<String> names, List<Values> byField) {
    while (byField.size() < names.size()) {
      String name = names.get(byField.size()).replaceAll("[\\p{Cc}\\h]+", " ").strip();
      byField.add(
          name.isEmpty()
              ? new Values(name)
              : columns.computeIfAbsent(Name.folded(name), _ -> new Values(name)));
    }
  }

  /// @param key the primary key's columns. If empty, a column `id` without gaps is the key
  /// @param generatesKey whether to add a generated key even if there is such a column
  /// @param types the declarations that replace the inferred ones, by column name
  Result table(String name, List<String> key, boolean generatesKey, Map<String, String> types) {
    if (columns.isEmpty()) {
      throw new LoadException("the input has no fields from which to create a table");
    }
    List<Values> all = List.copyOf(columns.values());
    var names =
        new TargetTable(
            name, all.stream().map(each -> column(each.name, "", false)).toList(), List.of());
    types.forEach((column, type) -> all.get(names.require(column, "--type")).specified = type);
    all.stream()
        .filter(Values::isNumeric)
        .forEach(each -> numbers.seen().addAll(each.provenMark()));
    var keyNames = new ArrayList<String>();
    key.forEach(column -> keyNames.add(all.get(names.require(column, "--key")).name));
    Values id = columns.get(KEY);
    if (key.isEmpty() && !generatesKey && id != null && id.count == rows) {
      keyNames.add(id.name);
    }
    var defined = new ArrayList<Column>();
    if (keyNames.isEmpty()) {
      String generated = KEY;
      while (columns.containsKey(generated)) {
        generated = "row_" + generated;
      }
      keyNames.add(generated);
      defined.add(column(generated, "INTEGER", true));
    }
    var marks = new HashMap<String, DecimalMark>();
    for (Values each : all) {
      DecimalMark mark = each.isNumeric() ? each.mark() : null;
      each.checkDigits(mark == null ? DecimalMark.POINT : mark);
      if (mark != null) {
        marks.put(each.name, mark);
      }
      defined.add(column(each.name, each.declaration(mark), keyNames.contains(each.name)));
    }
    return new Result(
        new TargetTable(name, defined, List.of()), sql(name, defined, keyNames), marks);
  }

  /// Explains why columns that look like numbers are text, and which columns drop trailing zeros.
  List<String> notices() {
    return columns.values().stream().map(Values::notice).filter(Objects::nonNull).toList();
  }

  private static Column column(String name, String declaration, boolean isKey) {
    return new Column(name, declaration, TargetTable.type(declaration), isKey, isKey, false, false);
  }

  private static String sql(String name, List<Column> columns, List<String> key) {
    var sql =
        new StringJoiner(",\n  ", "CREATE TABLE " + TargetTable.quoted(name) + " (\n  ", "\n)");
    for (Column column : columns) {
      sql.add(
          TargetTable.quoted(column.name())
              + " "
              + column.declaration()
              + (column.isKey() ? " NOT NULL" : "")
              + (column.isKey() && key.size() == 1 ? " PRIMARY KEY" : ""));
    }
    if (key.size() > 1) {
      sql.add(
          "PRIMARY KEY ("
              + String.join(", ", key.stream().map(TargetTable::quoted).toList())
              + ")");
    }
    return sql.toString();
  }

  /// The fractions of a column's numbers, when they are read with one decimal mark.
  private static final class Fractions {
    private int digitsMin = Integer.MAX_VALUE;

    /// The longest fraction that ends with a zero, other than `.0`, and where it is.
    private int paddedDigits;

    private String padded = "";

    /// Where the first number with a point or comma between its thousands is, or an empty string.
    private String grouped = "";

    void add(String number, String written, long line) {
      int point = number.indexOf('.');
      if (grouped.isEmpty()
          && written.chars().filter(c -> c == '.' || c == ',').count() > (point < 0 ? 0 : 1)) {
        grouped = locate(line, written);
      }
      if (point >= 0 && !NumberReader.hasExponent(number)) {
        int digits = number.length() - point - 1;
        digitsMin = Math.min(digitsMin, digits);
        if (number.endsWith("0") && digits > Math.max(1, paddedDigits)) {
          paddedDigits = digits;
          padded = locate(line, written);
        }
      }
    }

    /// Returns whether a trailing zero does more than pad, as in the versions 3.1 and 3.10.
    boolean hasSignificantZero() {
      return paddedDigits > digitsMin;
    }
  }

  private static String locate(long line, String value) {
    return "line " + line + " has " + LoadException.quote(value);
  }

  /// A summary of one column's values.
  private final class Values {
    private final String name;
    private @Nullable String specified;
    private long count;
    private long booleans;
    private long identifiers;
    private long sampledNumbers;
    private boolean hasText;
    private String reasonForText = "";

    /// Where the first integer is that a `REAL` would round, or null.
    private @Nullable String roundedInteger;

    private final Map<DecimalMark, Fractions> fractions =
        Map.of(DecimalMark.POINT, new Fractions(), DecimalMark.COMMA, new Fractions());

    /// Where a number is whose trailing zero the column drops, or an empty string.
    private String droppedZero = "";

    /// The same for a thousands separator.
    private String droppedSeparator = "";

    /// The marks with which every value is a number, and with which some value is not an integer.
    private final Set<DecimalMark> possible;

    private final Set<DecimalMark> fractional = EnumSet.noneOf(DecimalMark.class);
    private @Nullable String firstAmbiguous;
    private long ambiguousLine;

    Values(String name) {
      this.name = name;
      DecimalMark mark = numbers.specified();
      possible = mark == null ? EnumSet.allOf(DecimalMark.class) : EnumSet.of(mark);
    }

    void add(Object field, long line) {
      if (field instanceof Blank || field instanceof String string && string.isBlank()) {
        return;
      }
      String text = field instanceof Json json ? json.text() : (String) field;
      if (++count <= SAMPLE_VALUES
          && (DecimalMark.isNumber(text.strip()) || AMOUNT.matcher(text.strip()).matches())) {
        sampledNumbers++;
      }
      if (!hasText) {
        addValue(field, line);
        if (hasText || count == 1) { // If all values are identifiers, the first is the example.
          reasonForText = locate(line, text);
        }
      }
    }

    /// Makes the column text if a `REAL` would lose digits that distinguish its values.
    void checkDigits(DecimalMark mark) {
      Fractions seen = Objects.requireNonNull(fractions.get(mark));
      droppedSeparator = seen.grouped;
      if (specified != null || !isNumeric() || !fractional.contains(mark)) {
        return;
      }
      hasText = roundedInteger != null || seen.hasSignificantZero();
      reasonForText =
          roundedInteger != null
              ? roundedInteger + ", which a REAL would round"
              : seen.padded + ", and other rows have fewer decimals (see --type)";
      droppedZero = seen.padded;
    }

    @Nullable String notice() {
      String column = "column " + LoadException.quote(name);
      if (specified != null) {
        return null;
      }
      if (isNumeric() && droppedZero.isEmpty() && !droppedSeparator.isEmpty()) {
        return column
            + " is numeric, which drops thousands separators: "
            + droppedSeparator
            + "; specify --type COLUMN=TEXT to keep them";
      }
      if (isNumeric()) {
        return droppedZero.isEmpty()
            ? null
            : column
                + " is REAL, which drops trailing zeros: "
                + droppedZero
                + "; specify --type COLUMN=TEXT to keep them"
                + (possible.size() > 1 ? ", or --decimal comma if the point groups thousands" : "");
      }
      return count > 0 && booleans < count && 2 * sampledNumbers >= Math.min(count, SAMPLE_VALUES)
          ? column + " is TEXT because " + reasonForText + "; it will not sort or add up as numbers"
          : null;
    }

    private void addValue(Object field, long line) {
      if (field instanceof Json(Json.Kind kind, String text)) {
        switch (kind) {
          case BOOLEAN -> booleans++;
          case NUMBER -> {
            for (DecimalMark mark : DecimalMark.values()) {
              addNumber(text, mark, line);
            }
          }
          case STRUCTURE -> hasText = true;
        }
      } else if (numbers.isJson()) {
        hasText = true;
      } else {
        addText(((String) field).strip(), line);
      }
    }

    private void addText(String text, long line) {
      if (NumberReader.isPlainInteger(text)) {
        checkRounding(text, line);
        return;
      }
      if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
        booleans++;
        return;
      }
      for (DecimalMark mark : DecimalMark.values()) {
        String number = possible.contains(mark) ? mark.normalize(text) : null;
        if (number == null) {
          possible.remove(mark);
        } else {
          addNumber(number, mark, line);
          Objects.requireNonNull(fractions.get(mark)).add(number, text, line);
        }
      }
      hasText |= possible.isEmpty() || text.startsWith("+") && TELEPHONE.matcher(text).matches();
      if (identifiers == count - 1 && IDENTIFIER.matcher(text).matches()) {
        identifiers++;
      }
      if (firstAmbiguous == null && possible.size() > 1 && text.matches(".*[.,].*")) {
        firstAmbiguous = text;
        ambiguousLine = line;
      }
    }

    private void checkRounding(String integer, long line) {
      if (roundedInteger == null && NumberReader.isRoundedInteger(integer)) {
        roundedInteger = locate(line, integer);
      }
    }

    private void addNumber(String number, DecimalMark mark, long line) {
      hasText |= NumberReader.hasLeadingZero(number);
      if (NumberReader.hasOnlyDigits(number)) {
        hasText |= NumberReader.toLong(number) == null;
        checkRounding(number, line);
      } else {
        fractional.add(mark);
        // Codes such as 12E34 have neither a fraction nor a signed exponent.
        boolean hasExponent = NumberReader.hasExponent(number);
        hasText |= hasExponent && !numbers.isJson() && number.matches("\\d+[eE]\\d+");
        hasText |=
            (hasExponent || number.length() > NumberReader.DOUBLE_DIGITS) && !fitsReal(number);
      }
    }

    /// Returns whether the nearest double, printed with as many digits, is the same number.
    private static boolean fitsReal(String number) {
      double value = Double.parseDouble(number);
      if (Double.isInfinite(value) || value == 0) {
        return number.matches("-?[0.]+([eE].*)?");
      }
      BigDecimal written = new BigDecimal(number).stripTrailingZeros();
      return BigDecimal.valueOf(value).compareTo(written) == 0
          || new BigDecimal(value).round(new MathContext(written.precision())).compareTo(written)
              == 0;
    }

    boolean isNumeric() {
      return !hasText
          && booleans == 0
          && identifiers < count
          && (specified == null || TargetTable.type(specified).isNumber());
    }

    Set<DecimalMark> provenMark() {
      return possible.size() == 1 ? possible : Set.of();
    }

    /// Returns the mark of a numeric column, or null if no value has one.
    @Nullable DecimalMark mark() {
      if (possible.size() == 1) {
        return possible.iterator().next();
      }
      String ambiguous = firstAmbiguous;
      try {
        return ambiguous == null ? null : numbers.resolve(ambiguous, false);
      } catch (LoadException unresolved) {
        throw LoadException.inColumn("line " + ambiguousLine, name, unresolved.problem());
      }
    }

    String declaration(@Nullable DecimalMark mark) {
      if (specified != null) {
        return specified;
      }
      if (!isNumeric()) {
        return !hasText && booleans > 0 && booleans == count ? "BOOLEAN" : "TEXT";
      }
      return fractional.contains(mark == null ? DecimalMark.POINT : mark) ? "REAL" : "INTEGER";
    }
  }
}
