package dev.verdigris.discovery.tables;

import dev.verdigris.discovery.model.Node;
import dev.verdigris.model.ActorId;
import org.jspecify.annotations.Nullable;

/// A row of `discovery_nodes`.
///
/// @param owner the actor that writes the node's rows; null for an external node
/// @param release the owner's release of Verdigris; empty if it states none, as 0.5.0 does not
public record NodeRow(Node node, @Nullable ActorId owner, String release) {
  /// The key in the `meta` column that stores [#release]. It is no part of the node's metadata.
  static final String RELEASE_KEY = "verdigris-release";

  /// A key that release 0.5.0 writes into the `meta` column. It is no part of the node's metadata.
  static final String SHARES_CHECKS_KEY = "verdigris-shares-checks";
}
