package dev.verdigris.live;

import dev.verdigris.json.RealText;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Expands the text of a live query by replacing its parameters with their values.
///
/// SQLite does the expansion, so that a query is identified by the same text as in Corrosion.
/// However, SQLite writes reals with only 15 digits, writes infinities as a name, and truncates
/// text at the first NUL. Such values are bound as a unique marker, which is then replaced with an
/// exact literal.
public final class ParameterExpander {
  private static final MathContext SQLITE_PRECISION = new MathContext(15);

  private final Statement statement;
  private final String marker = UUID.randomUUID() + "-";
  private final List<String> literals = new ArrayList<>();

  public ParameterExpander(Statement statement) {
    this.statement = statement;
  }

  /// Sets the value of a parameter, counted from 1.
  public void put(int parameter, SqlValue value) {
    switch (value) {
      case SqlValue.Real(double number) when Double.isInfinite(number) ->
          putLiteral(parameter, RealText.of(number));
      case SqlValue.Real(double number) when !isExact(number) ->
          putLiteral(parameter, Double.toString(number));
      case SqlValue.Text(byte[] utf8) when hasNul(utf8) ->
          putLiteral(parameter, "CAST(x'" + HexFormat.of().formatHex(utf8) + "' AS TEXT)");
      case SqlValue.Null _ -> statement.bindNull(parameter);
      case SqlValue.Int(long number) -> statement.bindLong(parameter, number);
      case SqlValue.Real(double number) -> statement.bindDouble(parameter, number);
      case SqlValue.Text(byte[] utf8) -> statement.bindTextUtf8(parameter, utf8);
      case SqlValue.Blob(byte[] bytes) -> statement.bindBlob(parameter, bytes);
    }
  }

  private void putLiteral(int parameter, String literal) {
    statement.bindText(parameter, marker + literals.size());
    literals.add(literal);
  }

  /// Returns the expanded text. A parameter without a value is NULL.
  public String text() {
    String text = statement.expandedSql();
    return literals.isEmpty()
        ? text
        : Pattern.compile("'" + marker + "(\\d+)'")
            .matcher(text)
            .replaceAll(
                found -> Matcher.quoteReplacement(literals.get(Integer.parseInt(found.group(1)))));
  }

  private static boolean isExact(double number) {
    return new BigDecimal(number).round(SQLITE_PRECISION).doubleValue() == number;
  }

  private static boolean hasNul(byte[] utf8) {
    for (byte b : utf8) {
      if (b == 0) {
        return true;
      }
    }
    return false;
  }
}
