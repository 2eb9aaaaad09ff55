package dev.verdigris.config;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The sections there are.
final class Components {
  /// In the order in which they are shown.
  static final List<Section<?>> ALL =
      List.of(
          new DbSection(),
          new ApiSection(),
          new PostgresSection(),
          new AccessSection(),
          new GossipSection(),
          new AdminSection(),
          new LogSection(),
          new TelemetrySection(),
          new PerfSection(),
          new ReaperSection(),
          new BackupSection(),
          new TemplatesSection(),
          new ConsulSection(),
          new PathsSection());

  /// The keys of secrets, each by the path of the key that names a file with it.
  static final Map<String, Key<?>> SECRETS =
      ALL.stream()
          .flatMap(section -> section.keys().stream())
          .filter(key -> key.is(Key.Trait.SECRET))
          .collect(Collectors.toUnmodifiableMap(key -> key.inFile().path(), key -> key));

  static final List<Key<?>> KEYS =
      ALL.stream()
          .flatMap(section -> section.keys().stream())
          .<Key<?>>flatMap(
              key -> key.is(Key.Trait.SECRET) ? Stream.of(key, key.inFile()) : Stream.of(key))
          .toList();

  private Components() {}
}
