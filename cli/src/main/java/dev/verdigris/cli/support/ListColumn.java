package dev.verdigris.cli.support;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.json.JsonTrees;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A column of a table of JSON objects.
public record ListColumn(String heading, Function<Map<?, ?>, @Nullable Object> value) {
  /// Returns a column for the value at a path of field names.
  public static ListColumn at(String heading, String... path) {
    return new ListColumn(heading, row -> JsonFields.at(row, path));
  }

  /// Returns a column for each field, headed by its name.
  public static List<ListColumn> fields(String... names) {
    return Stream.of(names).map(name -> at(name, name)).toList();
  }

  String cell(Map<?, ?> row) {
    return switch (value.apply(row)) {
      case null -> "-";
      case String text -> text.isEmpty() ? "-" : text.replaceAll("\\R\\s*", " ");
      case Boolean flag -> flag ? "yes" : "no";
      case Object other -> JsonTrees.toText(other);
    };
  }
}
