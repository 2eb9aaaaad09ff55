package dev.verdigris.http;

import dev.verdigris.http.SqlStatement.NamedValue;
import dev.verdigris.http.SqlStatement.Parameters;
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

/// The text of a query that is followed, with its values in the place of the parameters.
///
/// SQLite writes them, so that a query is known by the same text as upstream. But it writes reals
/// with 15 digits, infinite ones as a name, and text up to its first NUL. In the place of a value
/// that this would change it gets a mark that no query has, and the mark is replaced.
final class ExpandedQuery {
  private static final MathContext DIGITS_OF_SQLITE = new MathContext(15);

  private final Statement statement;
  private final String mark = UUID.randomUUID() + "-";
  private final List<String> literals = new ArrayList<>();

  private ExpandedQuery(Statement statement) {
    this.statement = statement;
  }

  /// As lenient as upstream: a parameter without a value is NULL, a name that the statement does
  /// not have is ignored.
  ///
  /// @throws dev.verdigris.sqlite.SqliteException if there are more values than parameters
  static String of(Statement statement, Parameters parameters) {
    var query = new ExpandedQuery(statement);
    switch (parameters) {
      case Parameters.Positional(var values) -> {
        for (int i = 0; i < values.size(); i++) {
          query.put(i + 1, values.get(i));
        }
      }
      case Parameters.Named(var values) -> {
        for (NamedValue named : values) {
          int parameter = Binder.index(statement, named.name());
          if (parameter != 0) {
            query.put(parameter, named.value());
          }
        }
      }
    }
    return query.text();
  }

  private void put(int parameter, SqlValue value) {
    switch (value) {
      case SqlValue.Real(double number) when Double.isInfinite(number) ->
          putLiteral(parameter, RealText.of(number));
      case SqlValue.Real(double number) when !isExact(number) ->
          putLiteral(parameter, Double.toString(number));
      case SqlValue.Text(byte[] utf8) when hasNul(utf8) ->
          putLiteral(parameter, "CAST(x'" + HexFormat.of().formatHex(utf8) + "' AS TEXT)");
      default -> Binder.bind(statement, parameter, value);
    }
  }

  private void putLiteral(int parameter, String literal) {
    statement.bindText(parameter, mark + literals.size());
    literals.add(literal);
  }

  private String text() {
    String text = statement.expandedSql();
    return literals.isEmpty()
        ? text
        : Pattern.compile("'" + mark + "(\\d+)'")
            .matcher(text)
            .replaceAll(
                found -> Matcher.quoteReplacement(literals.get(Integer.parseInt(found.group(1)))));
  }

  private static boolean isExact(double number) {
    return new BigDecimal(number).round(DIGITS_OF_SQLITE).doubleValue() == number;
  }

  private static boolean hasNul(byte[] utf8) {
    for (byte one : utf8) {
      if (one == 0) {
        return true;
      }
    }
    return false;
  }
}
