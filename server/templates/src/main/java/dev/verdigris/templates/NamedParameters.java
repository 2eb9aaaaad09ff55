package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns `:name`, `@name` and `$name` in SQL into numbered parameters, which is all that the client
/// sends.
final class NamedParameters {
  /// What a parameter is not to be looked for in: texts, quoted names, comments; then a
  /// parameter.
  private static final Pattern PART =
      Pattern.compile(
          """
          '(?:[^']|'')*+'|"(?:[^"]|"")*+"|`(?:[^`]|``)*+`|\\[[^]]*+]|--[^\\n]*+\
          |/\\*(?:[^*]|\\*(?!/))*+\\*/|([:@$][\\p{L}\\p{N}_$]+)\
          """);

  private NamedParameters() {}

  /// @param values by name, with or without the sign before it; a name without a value is NULL
  static Statement bind(String sql, Map<String, @Nullable Object> values) {
    var names = new ArrayList<String>();
    String numbered =
        PART.matcher(sql)
            .replaceAll(
                part -> {
                  String name = part.group(1);
                  if (name == null) {
                    return Matcher.quoteReplacement(part.group());
                  }
                  if (!names.contains(name)) {
                    names.add(name);
                  }
                  return "?" + (names.indexOf(name) + 1);
                });
    List<@Nullable Object> parameters = new ArrayList<>();
    for (String name : names) {
      parameters.add(values.containsKey(name) ? values.get(name) : values.get(name.substring(1)));
    }
    return new Statement(numbered, parameters);
  }
}
