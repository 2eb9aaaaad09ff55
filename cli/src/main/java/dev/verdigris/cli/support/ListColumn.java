package dev.verdigris.cli.support;

import dev.verdigris.json.JsonTrees;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A column of a table whose rows are of type `R`.
public record ListColumn<R>(String heading, Function<R, @Nullable Object> value) {
  String cell(R row) {
    return switch (value.apply(row)) {
      case null -> "-";
      case String text -> text.isEmpty() ? "-" : text.replaceAll("\\R\\s*", " ");
      case Boolean flag -> flag ? "yes" : "no";
      case Object other -> JsonTrees.toText(other);
    };
  }
}
