package dev.verdigris.consul;

import dev.verdigris.admin.JsonFields;
import org.jspecify.annotations.Nullable;

/// How the hosts that have moved appear in Consul's catalog.
public final class PublishedNodes {
  /// The name of the one check of each instance.
  public static final String CHECK_NAME = "Status in Verdigris";

  /// The metadata key that marks each such node. Its value is the name of the host.
  public static final String META_KEY = "verdigris-published";

  /// Follows a host's name in that of the node that has its instances. Consul's leader deletes the node
  /// of an agent that has left, and fails that of an agent that has stopped.
  public static final String SUFFIX = "-verdigris";

  private PublishedNodes() {}

  /// Returns whether an agent has written a node of Consul's catalog. Every agent adds this key.
  public static boolean isFromAgent(@Nullable Object node) {
    return JsonFields.at(node, "Meta", "consul-network-segment") != null;
  }
}
