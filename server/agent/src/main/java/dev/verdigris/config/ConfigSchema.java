package dev.verdigris.config;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The sections and keys that a configuration may have. Also finds the key that a path refers to,
/// allowing for aliases, case and misspellings. Immutable.
public final class ConfigSchema {
  /// A key together with a value for its wildcard.
  ///
  /// @param name the name or index that replaces the `*`; empty if the key has no wildcard
  record ResolvedKey(Key<?> key, String name) {
    /// Returns the full path, spelled as in the manual.
    String path() {
      return key.pathFor(name);
    }

    /// Returns the header of the TOML table that contains the key, for messages.
    String section() {
      String path = path();
      String section = path.substring(0, path.lastIndexOf('.'));
      int wildcard = key.path().indexOf("." + WILDCARD);
      return wildcard < 0 || !name.matches("\\d+")
          ? "[" + section + "]"
          : "[[" + key.path().substring(0, wildcard) + "]] number " + (Integer.parseInt(name) + 1);
    }

    /// Written by hand, because bootstrapping the generated methods of this record and of the key's
    /// components would slow down every start. A path identifies its key.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof ResolvedKey resolved
          && key.path().equals(resolved.key.path())
          && name.equals(resolved.name);
    }

    @Override
    public int hashCode() {
      return 31 * key.path().hashCode() + name.hashCode();
    }
  }

  private record PathPattern(List<String> parts, Key<?> key) {}

  private static final String WILDCARD = "*";

  /// The tables whose wildcard is a name. Any other is an index in an array of tables.
  private static final Set<String> NAMED_TABLES = Set.of("reaper.tables", "bridge.queries");

  private static final int SUGGESTION_DISTANCE_MAX = 2;

  /// The schema of the standard server.
  public static final ConfigSchema DEFAULT = new ConfigSchema(Components.ALL);

  private final List<Section<?>> sections;
  private final List<Key<?>> keys = new ArrayList<>();
  private final Map<String, Key<?>> secretsByFileKey = new HashMap<>();
  private final List<PathPattern> patterns = new ArrayList<>();

  public ConfigSchema(List<Section<?>> sections) {
    this.sections = List.copyOf(sections);
    for (Section<?> section : sections) {
      keys.addAll(keysOf(section));
    }
    for (Key<?> key : keys) {
      if (key.is(Key.Trait.SECRET)) {
        secretsByFileKey.put(key.fileKey().path(), key);
      }
      patterns.add(new PathPattern(parts(key.path()), key));
      key.aliases().forEach(alias -> patterns.add(new PathPattern(parts(alias), key)));
    }
  }

  public List<Section<?>> sections() {
    return sections;
  }

  /// Returns the keys of a section, including the `-file` variant of each secret.
  public static List<Key<?>> keysOf(Section<?> section) {
    var all = new ArrayList<Key<?>>();
    for (Key<?> key : section.keys()) {
      all.add(key);
      if (key.is(Key.Trait.SECRET)) {
        all.add(key.fileKey());
      }
    }
    return all;
  }

  List<Key<?>> keys() {
    return Collections.unmodifiableList(keys);
  }

  /// Returns the secret whose file is specified by `fileKey`, or null if it is another kind of key.
  @Nullable Key<?> secretOf(Key<?> fileKey) {
    return secretsByFileKey.get(fileKey.path());
  }

  static List<String> parts(String path) {
    return List.of(normalize(path).split("\\.", -1));
  }

  private static String normalize(String path) {
    return path.toLowerCase(Locale.ROOT).replace('-', '_');
  }

  /// Returns the key at the path `written`, ignoring case, treating `-` as `_`, and resolving
  /// aliases.
  Optional<ResolvedKey> resolve(List<String> written) {
    return patterns.stream()
        .filter(pattern ->
            pattern.parts().size() == written.size() && startsWith(written, pattern.parts()))
        .map(pattern -> new ResolvedKey(pattern.key(), name(pattern, written)))
        .findFirst();
  }

  private static String name(PathPattern pattern, List<String> written) {
    int wildcard = pattern.parts().indexOf(WILDCARD);
    if (wildcard >= 0) {
      return written.get(wildcard);
    }
    return pattern.key().path().contains(WILDCARD) ? "0" : "";
  }

  /// Returns whether `written` is a section or a table nested in one.
  boolean isTable(List<String> written) {
    return patterns.stream()
        .anyMatch(pattern ->
            pattern.parts().size() > written.size()
                && startsWith(pattern.parts().subList(0, written.size()), written));
  }

  /// Says how to write the [table][#isTable] at `written`, which was given a value instead.
  String describeTable(List<String> written) {
    for (PathPattern pattern : patterns) {
      int wildcard = pattern.parts().indexOf(WILDCARD);
      if (wildcard > 0
          && written.size() - wildcard <= 1
          && startsWith(written, pattern.parts().subList(0, wildcard))
          && !(written.size() > wildcard && isPredefinedTable(written))) {
        String table = String.join(".", written.subList(0, wildcard));
        return NAMED_TABLES.contains(normalize(table))
            ? "must be a section: write [%s.NAME] on its own line, followed by its keys"
                .formatted(table)
            : "needs a list of sections: write [[%s]] on its own line, followed by its keys"
                .formatted(table);
      }
    }
    return "is a section: write [%s] on its own line, followed by its keys"
        .formatted(String.join(".", written));
  }

  /// Returns whether `written` is a table with a fixed name rather than a user-defined one.
  boolean isPredefinedTable(List<String> written) {
    return patterns.stream()
        .anyMatch(pattern ->
            pattern.parts().size() > written.size()
                && !pattern.parts().subList(0, written.size()).contains(WILDCARD)
                && startsWith(pattern.parts().subList(0, written.size()), written));
  }

  /// Returns whether `path` is `table` or is nested in it.
  static boolean isIn(String table, String path) {
    return startsWith(parts(path), parts(table));
  }

  /// Returns whether `path` starts with `prefix`. A `*` on either side matches any name.
  private static boolean startsWith(List<String> path, List<String> prefix) {
    if (prefix.size() > path.size()) {
      return false;
    }
    for (int i = 0; i < prefix.size(); i++) {
      if (!prefix.get(i).equals(WILDCARD)
          && !path.get(i).equals(WILDCARD)
          && !normalize(path.get(i)).equals(normalize(prefix.get(i)))) {
        return false;
      }
    }
    return true;
  }

  /// Suggests the key that an unknown key was probably meant to be: one with the same name in
  /// another section, or one within an edit distance of two.
  Optional<String> suggestKey(String unknown) {
    String written = normalize(unknown);
    String name = lastPart(written);
    List<Key<?>> sameName =
        keys.stream().filter(key -> normalize(lastPart(key.path())).equals(name)).toList();
    if (sameName.size() == 1) {
      return Optional.of(sameName.getFirst().path());
    }
    return keys.stream()
        .map(Key::path)
        .filter(path -> distance(path, written) <= SUGGESTION_DISTANCE_MAX)
        .min(Comparator.comparingInt(path -> distance(path, written)));
  }

  private static String lastPart(String path) {
    return path.substring(path.lastIndexOf('.') + 1);
  }

  /// Returns the [#editDistance] between two paths, not counting user-defined names.
  private static int distance(String path, String written) {
    List<String> parts = parts(path);
    List<String> given = parts(written);
    int wildcard = parts.indexOf(WILDCARD);
    if (wildcard >= 0 && wildcard < given.size()) {
      return editDistance(normalize(path).replace(WILDCARD, given.get(wildcard)), written);
    }
    return editDistance(normalize(path), written);
  }

  /// Returns the Levenshtein distance: the number of insertions, deletions and substitutions that
  /// turn one string into the other.
  private static int editDistance(String a, String b) {
    int[] row = IntStream.rangeClosed(0, b.length()).toArray();
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
