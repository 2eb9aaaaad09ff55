package dev.verdigris.postgres.functions;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/// Finds the keys under which an index on `lower`, `upper` or `->>` may store the rows for which
/// PostgreSQL's function has given results. SQLite's `lower` and `upper` change only ASCII letters,
/// and its `->>` prints objects and arrays differently.
final class IndexKeys {
  /// The most keys that are listed for one result. If there are more, a range covers them.
  private static final int LISTED_MAX = 256;

  /// The first characters of JSON arrays and objects are in this range.
  private static final List<String> JSON_CONTAINERS = List.of("[", "|");

  private IndexKeys() {}

  /// For each character, the other non-ASCII characters that a function maps to it.
  private static final class Sources {
    static final Map<Integer, List<Integer>> LOWER = invert(Character::toLowerCase);
    static final Map<Integer, List<Integer>> UPPER = invert(Character::toUpperCase);

    private static Map<Integer, List<Integer>> invert(IntUnaryOperator function) {
      var sources = new HashMap<Integer, List<Integer>>();
      for (int c = 0x80; c <= Character.MAX_CODE_POINT; c++) {
        if (function.applyAsInt(c) != c) {
          sources.computeIfAbsent(function.applyAsInt(c), _ -> new ArrayList<>()).add(c);
        }
      }
      return sources;
    }
  }

  /// @param bounds the first and last keys of the results whose keys are not listed
  private record Keys(List<String> listed, List<String> bounds) {
    Stream<String> sortedBounds() {
      return bounds.stream()
          .sorted(Comparator.comparing(key -> key.codePoints().toArray(), Arrays::compare));
    }
  }

  /// The functions receive the results, and `lower`, `upper` or `json`.
  static void addTo(FunctionTable table) {
    table.strict("$index_keys(text[],text) text[]", a -> keys(a).listed);
    table.strict(
        "$index_from(text[],text) text", a -> keys(a).sortedBounds().findFirst().orElse(null));
    table.strict(
        "$index_to(text[],text) text",
        a -> keys(a).sortedBounds().reduce((_, later) -> later).orElse(null));
  }

  /// Returns the keys for a result of `lower` or `upper` that has at most one character.
  static List<String> spellings(String character, boolean isLower) {
    var keys = new Keys(new ArrayList<>(), new ArrayList<>());
    addSpellings(character, isLower ? Sources.LOWER : Sources.UPPER, keys);
    return keys.listed;
  }

  private static Keys keys(Operands a) {
    var keys = new Keys(new ArrayList<>(), new ArrayList<>());
    for (Object element : a.list(0)) {
      if (!(element instanceof String result)) {
        continue;
      }
      if (!a.text(1).equals("json")) {
        addSpellings(result, a.text(1).equals("lower") ? Sources.LOWER : Sources.UPPER, keys);
      } else if (result.startsWith("[") || result.startsWith("{")) {
        keys.bounds.addAll(JSON_CONTAINERS);
      } else {
        keys.listed.add(result);
      }
    }
    return keys;
  }

  private static void addSpellings(String result, Map<Integer, List<Integer>> sources, Keys keys) {
    var spellings = new ArrayList<>(List.of(new StringBuilder()));
    var first = new StringBuilder();
    var last = new StringBuilder();
    for (int c : result.codePoints().toArray()) {
      List<Integer> others = sources.getOrDefault(c, List.of());
      first.appendCodePoint(others.isEmpty() ? c : Math.min(c, others.getFirst()));
      last.appendCodePoint(others.isEmpty() ? c : Math.max(c, others.getLast()));
      if (spellings.size() * (others.size() + 1) > LISTED_MAX) {
        spellings.clear();
      }
      for (int i = spellings.size() - 1; i >= 0; i--) {
        for (int other : others) {
          spellings.add(new StringBuilder(spellings.get(i)).appendCodePoint(other));
        }
        spellings.get(i).appendCodePoint(c);
      }
    }
    if (spellings.isEmpty()) {
      keys.bounds.addAll(List.of(first.toString(), last.toString()));
    }
    spellings.forEach(spelling -> keys.listed.add(spelling.toString()));
  }
}
