package dev.verdigris.discovery.frontend;

import dev.verdigris.component.Component;
import dev.verdigris.component.config.Section;

/// A kind of front end: the keys that it adds to `[discovery]`, and how to create it. List it in
/// `dev.verdigris.discovery.FrontEnds`.
///
/// The type is loaded whenever a configuration is read, so it must load no large library.
///
/// @param <C> the record that holds the values of its keys
public interface FrontEndType<C> extends Section<C> {
  /// Creates the front end for one actor. Called only if the configuration has `[discovery]`.
  ///
  /// The front end starts after the catalog, which may not be ready yet, and stops before it.
  /// [Component#reload] is called when its record is no longer equal to the previous one. Its
  /// metrics, health problems, routes, statistics and addresses become those of the discovery
  /// component.
  Component<C> create(DiscoveryContext context, C config);
}
