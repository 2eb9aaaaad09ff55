package dev.verdigris.cli.output;

import dev.verdigris.cli.sql.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Formats a JSON value for a person, as indented lines of `name: value`.
public final class Outline {
  private Outline() {}

  /// @param value a map, list, string, number, boolean or null
  public static String of(@Nullable Object value) {
    return String.join("\n", lines(value));
  }

  private static List<String> lines(@Nullable Object value) {
    var lines = new ArrayList<String>();
    if (!isBlock(value)) {
      lines.add(inline(value));
    } else if (value instanceof Map<?, ?> fields) {
      fields.forEach((name, field) -> {
        lines.add(inline(name) + ":" + (isBlock(field) ? "" : " " + inline(field)));
        if (isBlock(field)) {
          lines(field).forEach(line -> lines.add("  " + line));
        }
      });
    } else if (value instanceof List<?> elements) {
      for (Object element : elements) {
        List<String> own = lines(element);
        lines.add("- " + own.getFirst());
        own.stream().skip(1).forEach(line -> lines.add("  " + line));
      }
    }
    return lines;
  }

  /// A list of plain values stays on the line of its name.
  private static boolean isBlock(@Nullable Object value) {
    return switch (value) {
      case Map<?, ?> fields -> !fields.isEmpty();
      case List<?> elements ->
          elements.stream().anyMatch(each -> each instanceof Map || each instanceof List);
      case null, default -> false;
    };
  }

  private static String inline(@Nullable Object value) {
    return switch (value) {
      case null -> "-";
      case Boolean flag -> flag ? "yes" : "no";
      case Map<?, ?> _ -> "none";
      case List<?> elements ->
          elements.isEmpty()
              ? "none"
              : elements.stream().map(Outline::inline).collect(Collectors.joining(", "));
      default -> TerminalText.visible(value.toString());
    };
  }
}
