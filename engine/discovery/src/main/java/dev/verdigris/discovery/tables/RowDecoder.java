package dev.verdigris.discovery.tables;

import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.ExternalDefinition;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.SortedMaps;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts rows to the model. Any client with the write role can store anything, so a malformed
/// value becomes a default, and an unknown status is critical. Not thread-safe.
///
/// Instances of one service mostly have the same name, tags and metadata, and often the same IDs on
/// every node. The decoder shares equal values between them. Names are interned, because a large catalog
/// has more than a cache holds.
public final class RowDecoder {
  /// The size of each cache. A full cache is cleared.
  private static final int SHARED_VALUES_MAX = 4096;

  private static final int SHARED_CHARS_MAX = 1024;
  private static final int NUMBER_MAX = 65_535;

  /// The metadata key under which the mirror of Consul stores weights and [Service.Extras] as JSON.
  private static final String DETAILS_KEY = "consul-details";

  private final Map<String, String> strings = new HashMap<>();
  private final Map<String, List<String>> lists = new HashMap<>();
  private final Map<String, Map<String, String>> maps = new HashMap<>();

  NodeRow node(Statement row) {
    String name = text(row, 0);
    String id = text(row, 1);
    String address = text(row, 2);
    var meta = new HashMap<>(map(row, 5));
    meta.remove(NodeRow.SHARES_CHECKS_KEY);
    String release = Objects.requireNonNullElse(meta.remove(NodeRow.RELEASE_KEY), "");
    var node =
        new Node(
            name,
            id.isEmpty() ? Node.idOf(name) : id,
            address.isEmpty() ? name : address,
            shared(row, 3),
            map(row, 4),
            meta);
    try {
      return new NodeRow(node, ActorId.parse(text(row, 6)), release);
    } catch (IllegalArgumentException _) {
      return new NodeRow(node, null, "");
    }
  }

  ServiceRow service(Statement row, boolean isImported) {
    if (isImported && text(row, 5).contains(DETAILS_KEY)) {
      return new ServiceRow(withDetails(plainService(row)), Origin.IMPORTED);
    }
    return new ServiceRow(
        plainService(row), isImported ? Origin.IMPORTED : Origin.parse(text(row, 9)));
  }

  /// Moves the fields for which the mirror has no columns out of the metadata.
  private static Service withDetails(Service stored) {
    var meta = new HashMap<>(stored.meta());
    String json = Objects.requireNonNullElse(meta.remove(DETAILS_KEY), "{}");
    var fields = new HashMap<Object, Object>(parse(json) instanceof Map<?, ?> map ? map : Map.of());
    fields.put("Name", stored.name());
    try {
      Service details = Definitions.service(fields).service();
      return new Service(
          stored.id(),
          stored.name(),
          stored.tags(),
          stored.address(),
          stored.port(),
          meta,
          details.weights(),
          details.extras());
    } catch (InvalidDefinitionException _) {
      return stored.withMeta(meta);
    }
  }

  private Service plainService(Statement row) {
    var weights = new Service.Weights(Math.max(1, number(row, 6)), number(row, 7));
    return new Service(
        shared(row, 0),
        text(row, 1).intern(),
        share(lists, text(row, 2), RowDecoder::parseList),
        shared(row, 3),
        number(row, 4),
        map(row, 5),
        weights.equals(Service.Weights.DEFAULT) ? Service.Weights.DEFAULT : weights,
        extras(text(row, 8)));
  }

  CheckRow check(Statement row, boolean isImported) {
    Origin origin = isImported ? Origin.IMPORTED : Origin.parse(text(row, 8));
    return new CheckRow(
        new Check(
            shared(row, 0),
            text(row, 1).intern(),
            text(row, 2),
            shared(row, 3),
            Objects.requireNonNullElse(Status.parse(text(row, 4)), Status.CRITICAL),
            shared(row, 5),
            shared(row, 6),
            row.columnLong(7),
            origin == Origin.EXTERNAL ? ExternalDefinition.normalize(text(row, 9)) : ""),
        origin,
        text(row, 9));
  }

  static String text(Statement row, int column) {
    return Objects.requireNonNullElse(row.columnText(column), "");
  }

  private static int number(Statement row, int column) {
    long number = row.columnLong(column);
    return number < 0 || number > NUMBER_MAX ? 0 : (int) number;
  }

  private String shared(Statement row, int column) {
    return share(strings, text(row, column), text -> text);
  }

  private Map<String, String> map(Statement row, int column) {
    return share(maps, text(row, column), RowDecoder::parseMap);
  }

  private static <T> T share(Map<String, T> cache, String text, Function<String, T> parser) {
    if (cache.size() >= SHARED_VALUES_MAX) {
      cache.clear();
    }
    return text.length() > SHARED_CHARS_MAX
        ? parser.apply(text)
        : cache.computeIfAbsent(text, parser);
  }

  private static List<String> parseList(String json) {
    return parse(json) instanceof List<?> list
        ? List.copyOf(list.stream().filter(Objects::nonNull).map(Object::toString).toList())
        : List.of();
  }

  /// Reads a JSON object of strings. Anything else is empty.
  public static Map<String, String> parseMap(String json) {
    var entries = new HashMap<String, String>();
    if (parse(json) instanceof Map<?, ?> map) {
      map.forEach(
          (key, value) -> entries.put(key.toString().intern(), Objects.toString(value, "")));
    }
    return SortedMaps.copyOf(entries);
  }

  private static Service.Extras extras(String json) {
    try {
      return json.equals("{}") ? Service.Extras.NONE : Definitions.extras(parse(json));
    } catch (InvalidDefinitionException _) {
      return Service.Extras.NONE;
    }
  }

  private static @Nullable Object parse(String json) {
    try {
      return Json.parse(json);
    } catch (InvalidDefinitionException _) {
      return null;
    }
  }
}
