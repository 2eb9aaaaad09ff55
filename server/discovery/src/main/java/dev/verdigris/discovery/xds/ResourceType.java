package dev.verdigris.discovery.xds;

import org.jspecify.annotations.Nullable;

/// The resource types that are served, in the order in which updates must be sent.
enum ResourceType {
  CLUSTER("envoy.config.cluster.v3.Cluster"),
  ENDPOINTS("envoy.config.endpoint.v3.ClusterLoadAssignment"),
  LISTENER("envoy.config.listener.v3.Listener");

  static final String URL_PREFIX = "type.googleapis.com/";

  private final String url;

  ResourceType(String messageName) {
    this.url = URL_PREFIX + messageName;
  }

  /// Returns the type with this URL, or null if it is not served.
  static @Nullable ResourceType of(String url) {
    for (ResourceType type : values()) {
      if (type.url.equals(url)) {
        return type;
      }
    }
    return null;
  }

  String url() {
    return url;
  }
}
