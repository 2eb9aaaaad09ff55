package dev.verdigris.discovery;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The keys of `[[discovery.sql_services]]`.
final class SqlServicesSection {
  private static final String TABLES = "discovery.sql_services";
  private static final int QUERIES_MAX = 64;
  private static final Pattern NAME_SYNTAX = Pattern.compile("[\\w.-]{1,63}");

  private static final Key<String> NAME =
      Key.of(TABLES + ".*.name", SqlServicesSection::name)
          .required()
          .reloadable()
          .describe(
              "Identifies the query in messages: up to 63 letters, digits, `-`, `_` and `.`. It"
                  + " is not the name of a service.");
  private static final Key<String> QUERY =
      Key.of(TABLES + ".*.query", Types.TEXT)
          .required()
          .reloadable()
          .describe("The `SELECT` that returns the instances.");

  private SqlServicesSection() {}

  private static String name(Setting setting) throws InvalidValueException {
    if (setting.value() instanceof String text && NAME_SYNTAX.matcher(text).matches()) {
      return text;
    }
    throw new InvalidValueException(
        setting, "1 to 63 letters, digits, -, _ and ., such as \"machines\"");
  }

  static List<Key<?>> keys() {
    return List.of(NAME, QUERY);
  }

  static void check(Values values) {
    List<String> tables = values.names(TABLES);
    if (tables.size() > QUERIES_MAX) {
      values.reject(TABLES + " has " + tables.size() + " queries, but the limit is " + QUERIES_MAX);
    }
    var names = new HashSet<String>();
    for (String table : tables) {
      String name = values.find(NAME, table).orElse(null);
      if (name != null && !names.add(name)) {
        values.reject(
            NAME, table, "two entries of " + TABLES + " are named " + name + "; rename one");
      }
    }
  }

  /// Returns the text of each query, by its name.
  static Map<String, String> read(Values values) {
    var queries = new HashMap<String, String>();
    values
        .names(TABLES)
        .forEach(table -> queries.put(values.get(NAME, table), values.get(QUERY, table)));
    return Map.copyOf(queries);
  }
}
