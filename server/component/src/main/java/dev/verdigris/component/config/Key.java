package dev.verdigris.component.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A key of the configuration: where it stands, what it may be, and what it is if nobody sets it.
///
/// `docs/configuration.md` has a row for each, with the same path. A `*` in the path stands for a
/// name that users choose, as in `tables.*.retention`, or for the place in a list of tables, as in
/// `pg.*.bind_addr` of `[[pg]]`. Capitals do not matter in what is written, and `-` is as good as
/// `_`; a name that users choose keeps its letters.
///
/// @param aliases other paths at which it may be written. One without the `*` stands for the first
///     of a list
/// @param fallback what it is if it is not set; null if there is nothing to say before the start
public record Key<T>(
    String path, Type<T> type, List<String> aliases, @Nullable T fallback, Set<Trait> traits) {
  public enum Trait {
    /// The node does not start without it.
    REQUIRED,
    /// Never shown. May stand in a file of its own, which the same key with `-file` names.
    SECRET,
    /// A change is taken up while the node runs.
    LIVE
  }

  private static final String IN_FILE = "-file";

  /// A key that need not be set, and that a running node does not take up.
  public static <T> Key<T> of(String path, Type<T> type) {
    return new Key<>(path, type, List.of(), null, Set.of());
  }

  public Key<T> orElse(T value) {
    return new Key<>(path, type, aliases, value, traits);
  }

  public Key<T> or(String... others) {
    var all = new ArrayList<>(aliases);
    all.addAll(List.of(others));
    return new Key<>(path, type, List.copyOf(all), fallback, traits);
  }

  /// The key that names a file with the value of this one, which is a secret.
  public Key<Path> inFile() {
    return new Key<>(
        path + IN_FILE,
        Types.PATH,
        aliases.stream().map(alias -> alias + IN_FILE).toList(),
        null,
        is(Trait.LIVE) ? Set.of(Trait.LIVE) : Set.of());
  }

  public Key<T> required() {
    return with(Trait.REQUIRED);
  }

  public Key<T> secret() {
    return with(Trait.SECRET);
  }

  /// Marks the key as reloadable. A component must then apply changes in its `reload` method; any
  /// other key needs an entry in the server's `ReloadBindings`.
  public Key<T> live() {
    return with(Trait.LIVE);
  }

  private Key<T> with(Trait trait) {
    Set<Trait> all = EnumSet.of(trait);
    all.addAll(traits);
    return new Key<>(path, type, aliases, fallback, Set.copyOf(all));
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }

  /// The path with the name that users chose, if it has one.
  public String named(String name) {
    return path.replace("*", name);
  }

  /// Returns whether `fullPath` is this key's path, with any name in place of its `*`.
  public boolean matches(String fullPath) {
    int any = path.indexOf('*');
    return any < 0
        ? path.equals(fullPath)
        : fullPath.startsWith(path.substring(0, any)) && fullPath.endsWith(path.substring(any + 1));
  }
}
