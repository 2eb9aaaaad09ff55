package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.tables.Origin;

/// How this node came to have a registration.
enum Source {
  API,
  FILE,
  /// Registered through the API, and restored from the replicated rows after the loss of the disk.
  RESTORED;

  Origin origin() {
    return this == FILE ? Origin.FILE : Origin.API;
  }
}
