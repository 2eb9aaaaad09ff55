package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.FunctionCatalog;
import dev.verdigris.postgres.sql.typesystem.Signature;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The overloads of the `postgres` dialect with their implementations. It is filled during class
/// initialization and only read afterwards.
///
/// A declaration has the form `substr(text,int4) text`. `...` marks a variadic parameter, and `T`
/// stands for each of the types given to [#forTypes].
final class FunctionTable implements FunctionCatalog {
  private final Map<String, List<Signature>> signatures = new HashMap<>();
  private final Map<String, List<Implementation>> implementations = new HashMap<>();

  /// Computes a function's result, as a value that [TypedValues] describes.
  @FunctionalInterface
  interface Body {
    @Nullable Object apply(Operands operands);
  }

  /// Folds the rows of one group.
  interface Accumulator {
    void add(Operands row);

    @Nullable Object value();

    /// Estimates the heap that the state and its value take, if that grows with the rows.
    default long retainedBytes() {
      return 0;
    }
  }

  sealed interface Implementation {}

  /// @param isStrict whether the result is NULL if any argument is NULL
  record Scalar(boolean isStrict, Body body) implements Implementation {}

  /// @param isStrict whether rows whose first argument is NULL are skipped
  record Aggregate(boolean isStrict, Supplier<Accumulator> accumulators)
      implements Implementation {}

  record InSqlite() implements Implementation {}

  @Override
  public List<Signature> overloads(String name) {
    return signatures.getOrDefault(name, List.of());
  }

  /// @throws IllegalArgumentException if there is no such overload
  Implementation implementation(CallSpec spec) {
    List<Implementation> overloads = implementations.getOrDefault(spec.name(), List.of());
    if (spec.overload() < 0 || spec.overload() >= overloads.size()) {
      throw new IllegalArgumentException("no such function: " + spec.name());
    }
    return overloads.get(spec.overload());
  }

  /// Adds a function whose result is NULL if any argument is NULL.
  void strict(String declaration, Body body) {
    add(declaration, Signature.Form.SCALAR, null, new Scalar(true, body));
  }

  /// Adds a strict function once for each of several space-separated types.
  void forTypes(String types, String declaration, Body body) {
    for (String type : types.split(" ", -1)) {
      strict(declaration.replace("T", type), body);
    }
  }

  void nonStrict(String declaration, Body body) {
    add(declaration, Signature.Form.SCALAR, null, new Scalar(false, body));
  }

  /// Adds a strict set-returning function. Its declared result is the array of its rows.
  void set(String declaration, Body body) {
    add(declaration, Signature.Form.SET, null, new Scalar(true, body));
  }

  void aggregate(String declaration, boolean isStrict, Supplier<Accumulator> accumulators) {
    add(declaration, Signature.Form.AGGREGATE, null, new Aggregate(isStrict, accumulators));
  }

  /// Adds functions that SQL functions implement. Each line has a declaration and a function name.
  void inSqlite(Signature.Form form, String lines) {
    lines
        .lines()
        .forEach(line -> {
          int name = line.lastIndexOf(' ');
          add(line.substring(0, name).strip(), form, line.substring(name + 1), new InSqlite());
        });
  }

  private void add(
      String declaration,
      Signature.Form form,
      @Nullable String sqlFunction,
      Implementation implementation) {
    int open = declaration.indexOf('(');
    int close = declaration.indexOf(')');
    String name = declaration.substring(0, open);
    String list = declaration.substring(open + 1, close);
    List<SqlType> parameters =
        list.isEmpty()
            ? List.of()
            : Stream.of(list.replace("...", "").split(",")).map(FunctionTable::type).toList();
    SqlType result = type(declaration.substring(close + 1).strip());
    signatures
        .computeIfAbsent(name, _ -> new ArrayList<>())
        .add(new Signature(name, parameters, list.endsWith("..."), result, form, sqlFunction));
    implementations.computeIfAbsent(name, _ -> new ArrayList<>()).add(implementation);
  }

  private static SqlType type(String name) {
    if (name.endsWith("[]")) {
      return type(name.substring(0, name.length() - 2)).array();
    }
    return switch (name) {
      case "any" -> SqlType.ANY;
      case "element" -> SqlType.ANY_ELEMENT;
      default -> Objects.requireNonNull(SqlType.parse(name), name);
    };
  }
}
