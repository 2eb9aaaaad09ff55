package dev.verdigris.consul;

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
}
