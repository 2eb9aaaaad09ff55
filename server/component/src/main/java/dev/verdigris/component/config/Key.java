package dev.verdigris.component.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A configuration key: its path, its type and its default value.
///
/// `docs/reference/configuration.md` is generated from the keys. A `*` in the path is a wildcard for a
/// user-defined name, as in `tables.*.retention`, or for an index in an array of tables, as in
/// `pg.*.bind_addr` for `[[pg]]`. Paths are case-insensitive and treat `-` and `_` as equal;
/// user-defined names keep their spelling.
///
/// @param aliases alternative paths. An alias without the `*` refers to the first table of the
///     array
/// @param defaultValue the value if the key is not set; null if there is no default, or if it is
///     only known at startup
/// @param description see [#describe]
/// @param defaultDescription see [#describeDefault]
public record Key<T>(
    String path,
    Type<T> type,
    List<String> aliases,
    @Nullable T defaultValue,
    Set<Trait> traits,
    String description,
    String defaultDescription) {
  public enum Trait {
    /// The node does not start unless the key is set.
    REQUIRED,
    /// The value is never shown. It may be stored in a separate file, which the same key with the
    /// suffix `-file` specifies.
    SECRET,
    /// A change takes effect without a restart.
    RELOADABLE
  }

  private static final String FILE_SUFFIX = "-file";

  /// Returns an optional key that is not reloadable.
  public static <T> Key<T> of(String path, Type<T> type) {
    return new Key<>(path, type, List.of(), null, Set.of(), "", "");
  }

  public Key<T> orElse(T value) {
    return new Key<>(path, type, aliases, value, traits, description, defaultDescription);
  }

  /// Sets the key's text in the manual: Markdown, with links relative to `docs/reference`.
  public Key<T> describe(String text) {
    return new Key<>(path, type, aliases, defaultValue, traits, text, defaultDescription);
  }

  /// Sets what the manual shows instead of the default value, if other keys or the host determine it.
  public Key<T> describeDefault(String text) {
    return new Key<>(path, type, aliases, defaultValue, traits, description, text);
  }

  public Key<T> withAliases(String... moreAliases) {
    var all = new ArrayList<>(aliases);
    all.addAll(List.of(moreAliases));
    return new Key<>(
        path, type, List.copyOf(all), defaultValue, traits, description, defaultDescription);
  }

  /// Returns the `-file` variant of this secret key, which specifies a file that contains the
  /// value.
  public Key<Path> fileKey() {
    return new Key<>(
        path + FILE_SUFFIX,
        Types.PATH,
        aliases.stream().map(alias -> alias + FILE_SUFFIX).toList(),
        null,
        is(Trait.RELOADABLE) ? Set.of(Trait.RELOADABLE) : Set.of(),
        "File that contains the value of `" + path.substring(path.lastIndexOf('.') + 1) + "`.",
        "");
  }

  public Key<T> required() {
    return with(Trait.REQUIRED);
  }

  public Key<T> secret() {
    return with(Trait.SECRET);
  }

  /// Marks the key as reloadable. A component must then apply changes in its `reload` method; any
  /// other key needs an entry in the server's `ReloadBindings`.
  public Key<T> reloadable() {
    return with(Trait.RELOADABLE);
  }

  private Key<T> with(Trait trait) {
    Set<Trait> all = EnumSet.of(trait);
    all.addAll(traits);
    return new Key<>(
        path, type, aliases, defaultValue, Set.copyOf(all), description, defaultDescription);
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }

  /// Returns the path with `name` in place of its `*`, if it has one.
  public String pathFor(String name) {
    return path.replace("*", name);
  }

  /// Returns whether `fullPath` is this key's path, with any name in place of its `*`.
  public boolean matches(String fullPath) {
    int wildcard = path.indexOf('*');
    return wildcard < 0
        ? path.equals(fullPath)
        : fullPath.startsWith(path.substring(0, wildcard))
            && fullPath.endsWith(path.substring(wildcard + 1));
  }
}
