package dev.verdigris.discovery.catalog;

import java.util.Locale;

/// A part of the catalog that has its own index and its own watchers.
public sealed interface Topic {
  /// The instances of one service, with their nodes and checks. The name is case-insensitive.
  record OfService(String name) implements Topic {
    public OfService {
      name = name.toLowerCase(Locale.ROOT);
    }
  }

  /// One node, with its instances and all their checks. The name is case-insensitive.
  record OfNode(String name) implements Topic {
    public OfNode {
      name = name.toLowerCase(Locale.ROOT);
    }
  }

  /// The listings of the whole catalog.
  enum Listing implements Topic {
    /// The instances that exist, as they were registered, and their nodes; not their health.
    SERVICES,
    /// The nodes that exist, as they were registered; not their health.
    NODES,
    /// The other regions, and everything in their catalogs.
    REGIONS,
    /// Everything, including health.
    ALL
  }
}
