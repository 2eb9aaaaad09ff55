package dev.verdigris.fuzz;

import dev.verdigris.discovery.consulapi.json.Filter;
import dev.verdigris.discovery.consulapi.json.FilterException;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.consulapi.json.ObjectType;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Consul's filter expressions. A filter that compiles must not throw, and `not` must negate it.
final class FilterTarget extends TextTarget {
  private record Item(String name, long port, List<String> tags, Map<String, String> meta) {}

  private static final List<Item> ITEMS =
      List.of(
          new Item("web-1", 80, List.of("v1", "é\n"), Map.of("v", "2")),
          new Item("", 0, List.of(), Map.of()));

  /// The fields have the names that the examples use.
  private static final ObjectType<Item> FLAT =
      new ObjectType<Item>()
          .string("Name", Item::name)
          .integer("Port", Item::port)
          .field("Up", JsonType.BOOLEAN, item -> item.port() > 0)
          .field("Tags", JsonType.listOf(JsonType.STRING), Item::tags)
          .field("Meta", JsonType.mapOf(JsonType.STRING), Item::meta);

  private static final ObjectType<Item> TYPE =
      FLAT.field("Parts", JsonType.listOf(FLAT), _ -> ITEMS)
          .field("ByKey", JsonType.mapOf(FLAT), item -> Map.of("a.b", item));

  @Override
  List<String> exampleFiles() {
    return List.of("server/discovery/src/test/**/FilterTest.java");
  }

  @Override
  boolean checkText(String text) {
    Predicate<Item> filter;
    try {
      filter = Filter.compile(text, TYPE);
    } catch (FilterException _) {
      return false;
    }
    List<Item> rejected = ITEMS.stream().filter(filter.negate()).toList();
    try {
      Predicate<Item> negated = Filter.compile("not (" + text + ")", TYPE);
      Oracle.requireEqual("the negated filter", rejected, ITEMS.stream().filter(negated).toList());
    } catch (FilterException _) {
      // The negation exceeds the limit on length or depth.
    }
    return true;
  }
}
