package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.SortedMaps;
import dev.verdigris.discovery.model.SqlInstance;
import dev.verdigris.discovery.model.Status;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts the rows of a query in `discovery.sql_services` to instances, within the limits of a
/// registration. Instances share their equal tags and metadata. Not thread-safe.
public final class SqlInstanceParser {
  private static final List<String> REQUIRED = List.of("service", "id", "node", "address", "port");
  private static final List<String> OPTIONAL = List.of("tags", "meta", "weight", "status");

  /// Arithmetic in SQL often yields a REAL.
  private static final Pattern INTEGER = Pattern.compile("(\\d{1,9})(\\.0)?");

  /// The size of each cache. A full cache is cleared.
  private static final int SHARED_VALUES_MAX = 1024;

  private static final int SHARED_CHARS_MAX = 1024;

  /// The instance of one row, and the name of its node.
  public record Parsed(String node, SqlInstance instance) {}

  private interface JsonColumn<T> {
    T read(Fields json) throws InvalidDefinitionException;
  }

  private final String query;
  private final List<String> columns;
  private final Map<String, List<String>> sharedTags = new HashMap<>();
  private final Map<String, Map<String, String>> sharedMeta = new HashMap<>();

  /// @param query the name of the query
  /// @throws InvalidDefinitionException if a column is missing, unknown or repeated
  public SqlInstanceParser(String query, List<String> columnNames)
      throws InvalidDefinitionException {
    this.query = query;
    this.columns = checkColumns(columnNames);
  }

  /// Returns the standard names of a query's columns.
  ///
  /// @throws InvalidDefinitionException if a column is missing, unknown or repeated
  public static List<String> checkColumns(List<String> columnNames)
      throws InvalidDefinitionException {
    List<String> columns =
        columnNames.stream()
            .map(name -> name.toLowerCase(Locale.ROOT))
            .map(name -> name.equals("host") ? "node" : name)
            .toList();
    if (!columns.containsAll(REQUIRED)
        || Set.copyOf(columns).size() != columns.size()
        || !columns.stream().allMatch(name -> REQUIRED.contains(name) || OPTIONAL.contains(name))) {
      throw new InvalidDefinitionException(
          "the query returns the columns "
              + columnNames
              + ", but it must return service, id, node, address and port, and may return tags,"
              + " meta, weight and status; rename them with AS");
    }
    return columns;
  }

  /// @param row the values as text, in column order
  public Parsed parse(List<@Nullable String> row) throws InvalidDefinitionException {
    int weight =
        value(row, "weight") == null ? 1 : integer(row, "weight", ServiceParser.WEIGHT_MAX);
    var service =
        new Service(
            name(row, "id"),
            name(row, "service").intern(),
            json(row, "tags", "[]", sharedTags, SqlInstanceParser::tags),
            ServiceParser.address("address", text(row, "address")),
            integer(row, "port", Names.PORT_MAX),
            json(row, "meta", "{}", sharedMeta, SqlInstanceParser::meta),
            weight == 1
                ? Service.Weights.DEFAULT
                : new Service.Weights(weight, Math.min(weight, 1)),
            Service.Extras.NONE);
    return new Parsed(name(row, "node").intern(), new SqlInstance(query, service, status(row)));
  }

  /// Returns null if an optional column is absent or NULL.
  private @Nullable String value(List<@Nullable String> row, String column)
      throws InvalidDefinitionException {
    int index = columns.indexOf(column);
    String value = index < 0 ? null : row.get(index);
    if (value == null && REQUIRED.contains(column)) {
      throw new InvalidDefinitionException(column + " must not be NULL");
    }
    return value;
  }

  private String text(List<@Nullable String> row, String column) throws InvalidDefinitionException {
    return Fields.name(column, value(row, column), DefinitionLimits.NAME_CHARS_MAX);
  }

  private String name(List<@Nullable String> row, String column) throws InvalidDefinitionException {
    String name = text(row, column);
    if (name.isEmpty()) {
      throw new InvalidDefinitionException(column + " must not be empty");
    }
    return name;
  }

  private int integer(List<@Nullable String> row, String column, int max)
      throws InvalidDefinitionException {
    String text = Objects.requireNonNull(value(row, column));
    Matcher digits = INTEGER.matcher(text);
    int number = digits.matches() ? Integer.parseInt(digits.group(1)) : -1;
    if (number < 0 || number > max) {
      throw Fields.mismatch(column, "an integer from 0 to " + max, text);
    }
    return number;
  }

  private Status status(List<@Nullable String> row) throws InvalidDefinitionException {
    String label = value(row, "status");
    Status status = label == null ? Status.PASSING : Status.parse(label);
    if (status == null) {
      throw Fields.mismatch("status", "passing, warning or critical", label);
    }
    return status;
  }

  private <T> T json(
      List<@Nullable String> row,
      String column,
      String empty,
      Map<String, T> shared,
      JsonColumn<T> reader)
      throws InvalidDefinitionException {
    String written = Objects.requireNonNullElse(value(row, column), "");
    String text = written.isBlank() ? empty : written;
    T value = shared.get(text);
    if (value == null) {
      Object tree;
      try {
        tree = Json.parse(text);
      } catch (InvalidDefinitionException malformed) {
        throw new InvalidDefinitionException(column + " has " + malformed.getMessage());
      }
      value = reader.read(new Fields(tree == null ? Map.of() : Map.of(column, asText(tree)), ""));
      if (shared.size() >= SHARED_VALUES_MAX) {
        shared.clear();
      }
      if (text.length() <= SHARED_CHARS_MAX) {
        shared.put(text, value);
      }
    }
    return value;
  }

  /// Turns numbers and booleans into strings, because `json_object` keeps the type of a column.
  private static Object asText(Object tree) {
    return switch (tree) {
      case Number _, Boolean _ -> tree.toString();
      case List<?> list ->
          list.stream().filter(Objects::nonNull).map(SqlInstanceParser::asText).toList();
      case Map<?, ?> map -> {
        var entries = new LinkedHashMap<Object, Object>();
        map.forEach((key, value) -> entries.put(key, value == null ? "" : asText(value)));
        yield entries;
      }
      default -> tree;
    };
  }

  private static List<String> tags(Fields json) throws InvalidDefinitionException {
    return json.texts("tags", DefinitionLimits.TAGS_MAX, DefinitionLimits.TAG_CHARS_MAX);
  }

  private static Map<String, String> meta(Fields json) throws InvalidDefinitionException {
    return SortedMaps.copyOf(ServiceParser.meta(json, "meta"));
  }
}
