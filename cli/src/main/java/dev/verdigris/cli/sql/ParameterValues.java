package dev.verdigris.cli.sql;

import dev.verdigris.client.Statement;
import dev.verdigris.sql.lexer.StatementText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The positional and named parameter values given on the command line.
///
/// All statements share the values: `?` takes the next unused positional value, `?7` takes the
/// seventh, and `:name` takes the value with that name wherever it appears.
public final class ParameterValues {
  private final List<@Nullable Object> positional = new ArrayList<>();
  private final Map<String, @Nullable Object> byName = new LinkedHashMap<>();

  public ParameterValues() {}

  public boolean isEmpty() {
    return positional.isEmpty() && byName.isEmpty();
  }

  public void add(@Nullable Object value) {
    positional.add(value);
  }

  /// @param assignment `name=value`, where the name may include the `:`, `@` or `$` prefix
  /// @param parser converts the text after `=` to a value
  public void addNamed(String assignment, ValueParser parser) {
    int equals = assignment.indexOf('=');
    String name = stripPrefix(assignment.substring(0, Math.max(0, equals)).strip());
    if (name.isEmpty()) {
      throw new SqlInputException("'" + assignment + "' is not NAME=VALUE");
    }
    if (byName.containsKey(name)) {
      throw new SqlInputException("the parameter " + name + " has two values");
    }
    byName.put(name, parser.parse(assignment.substring(equals + 1)));
  }

  /// Converts text to an SQL value.
  @FunctionalInterface
  public interface ValueParser {
    @Nullable Object parse(String text);
  }

  public List<Statement> bindTo(List<StatementText> statements) {
    if (statements.size() == 1 && byName.isEmpty()) {
      // Leave validation to the node, which gives more precise errors.
      return List.of(new Statement(statements.getFirst().text(), positional));
    }
    var binding = new Binding();
    List<Statement> bound =
        statements.stream().map(text -> new Statement(text.text(), binding.of(text))).toList();
    binding.requireAllUsed();
    return bound;
  }

  private static String stripPrefix(String name) {
    return name.startsWith(":") || name.startsWith("@") || name.startsWith("$")
        ? name.substring(1)
        : name;
  }

  /// The state of one pass over the statements.
  private final class Binding {
    private final Set<String> usedNames = new HashSet<>();
    private int consumed;

    /// Returns the values for a statement, ordered by the indexes that SQLite assigns to its
    /// parameters.
    List<@Nullable Object> of(StatementText statement) {
      var values = new ArrayList<@Nullable Object>();
      var seen = new HashMap<String, Integer>();
      for (String parameter : statement.parameters()) {
        if (parameter.length() > 1 && parameter.charAt(0) == '?') {
          int number = number(parameter);
          values.addAll(Collections.nCopies(Math.max(0, number - values.size()), null));
          values.set(number - 1, positional.get(number - 1));
          consumed = Math.max(consumed, number);
        } else if (parameter.equals("?") || seen.putIfAbsent(parameter, 0) == null) {
          values.add(parameter.equals("?") || byName.isEmpty() ? next() : named(parameter));
        }
      }
      return values;
    }

    private int number(String parameter) {
      String digits = parameter.substring(1);
      int number = digits.length() > 9 ? 0 : Integer.parseInt(digits);
      if (number < 1 || number > positional.size()) {
        throw new SqlInputException("there is no value for " + parameter);
      }
      return number;
    }

    private @Nullable Object next() {
      if (consumed == positional.size()) {
        throw new SqlInputException(
            "too few parameter values: the SQL needs more than the " + consumed + " given");
      }
      return positional.get(consumed++);
    }

    private @Nullable Object named(String parameter) {
      String name = stripPrefix(parameter);
      if (!byName.containsKey(name)) {
        throw new SqlInputException("there is no value for " + parameter);
      }
      usedNames.add(name);
      return byName.get(name);
    }

    void requireAllUsed() {
      if (consumed < positional.size()) {
        throw new SqlInputException(
            "too many parameter values: the SQL uses "
                + consumed
                + " of the "
                + positional.size()
                + " given");
      }
      for (String name : byName.keySet()) {
        if (!usedNames.contains(name)) {
          throw new SqlInputException("the SQL has no parameter :" + name);
        }
      }
    }
  }
}
