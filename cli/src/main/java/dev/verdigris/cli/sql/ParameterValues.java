package dev.verdigris.cli.sql;

import dev.verdigris.client.Statement;
import dev.verdigris.sql.StatementText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Values for the parameters of statements, as somebody gives them: in order, by name, or both.
///
/// Several statements share them: `?` takes the next value that none has taken yet, `?7` the
/// seventh of all, `:name` the one of that name wherever it stands.
public final class ParameterValues {
  private final List<@Nullable Object> inOrder = new ArrayList<>();
  private final Map<String, @Nullable Object> byName = new LinkedHashMap<>();

  public ParameterValues() {}

  public boolean isEmpty() {
    return inOrder.isEmpty() && byName.isEmpty();
  }

  public void add(@Nullable Object value) {
    inOrder.add(value);
  }

  /// @param assignment `name=value`, the name with or without the `:`, `@` or `$` it has in SQL
  /// @param reading makes the value of what stands behind the `=`
  public void addNamed(String assignment, Reading reading) {
    int equals = assignment.indexOf('=');
    String name = bare(assignment.substring(0, Math.max(0, equals)).strip());
    if (name.isEmpty()) {
      throw new SqlInputException("'" + assignment + "' is not NAME=VALUE");
    }
    if (byName.containsKey(name)) {
      throw new SqlInputException("the parameter " + name + " has two values");
    }
    byName.put(name, reading.read(assignment.substring(equals + 1)));
  }

  /// Makes a value of text.
  @FunctionalInterface
  public interface Reading {
    @Nullable Object read(String text);
  }

  public List<Statement> bindTo(List<StatementText> statements) {
    if (statements.size() == 1 && byName.isEmpty()) {
      // The node says best what does not fit.
      return List.of(new Statement(statements.getFirst().text(), inOrder));
    }
    var binding = new Binding();
    List<Statement> bound =
        statements.stream().map(text -> new Statement(text.text(), binding.of(text))).toList();
    binding.requireAllUsed();
    return bound;
  }

  private static String bare(String name) {
    return name.startsWith(":") || name.startsWith("@") || name.startsWith("$")
        ? name.substring(1)
        : name;
  }

  /// One way through all statements.
  private final class Binding {
    private final Set<String> usedNames = new HashSet<>();
    private int taken;

    /// The values of a statement by the numbers that SQLite gives to its parameters.
    List<@Nullable Object> of(StatementText statement) {
      var values = new ArrayList<@Nullable Object>();
      var seen = new HashMap<String, Integer>();
      for (String parameter : statement.parameters()) {
        if (parameter.length() > 1 && parameter.charAt(0) == '?') {
          int number = number(parameter);
          values.addAll(Collections.nCopies(Math.max(0, number - values.size()), null));
          values.set(number - 1, inOrder.get(number - 1));
          taken = Math.max(taken, number);
        } else if (parameter.equals("?") || seen.putIfAbsent(parameter, 0) == null) {
          values.add(parameter.equals("?") || byName.isEmpty() ? next() : named(parameter));
        }
      }
      return values;
    }

    private int number(String parameter) {
      String digits = parameter.substring(1);
      int number = digits.length() > 9 ? 0 : Integer.parseInt(digits);
      if (number < 1 || number > inOrder.size()) {
        throw new SqlInputException("there is no value for " + parameter);
      }
      return number;
    }

    private @Nullable Object next() {
      if (taken == inOrder.size()) {
        throw new SqlInputException("the SQL has more parameters than values are given: " + taken);
      }
      return inOrder.get(taken++);
    }

    private @Nullable Object named(String parameter) {
      String name = bare(parameter);
      if (!byName.containsKey(name)) {
        throw new SqlInputException("there is no value for " + parameter);
      }
      usedNames.add(name);
      return byName.get(name);
    }

    void requireAllUsed() {
      if (taken < inOrder.size()) {
        throw new SqlInputException(
            "the SQL has fewer parameters than values are given: "
                + taken
                + ", not "
                + inOrder.size());
      }
      for (String name : byName.keySet()) {
        if (!usedNames.contains(name)) {
          throw new SqlInputException("the SQL has no parameter :" + name);
        }
      }
    }
  }
}
