package dev.verdigris.discovery.xds;

import static dev.verdigris.discovery.xds.ProtoWriter.message;

import com.google.protobuf.ByteString;
import java.util.List;

/// Encodes the messages of the xDS v3 API that the server sends. Each method follows one `.proto`
/// message, and the tests decode the results with the classes that are generated from those files.
final class XdsMessages {
  private static final String HTTP_CONNECTION_MANAGER =
      "envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager";
  private static final String ROUTER = "envoy.extensions.filters.http.router.v3.Router";

  private static final int DISCOVERY_TYPE_EDS = 3;
  private static final int API_VERSION_V3 = 2;
  private static final int HEALTH_STATUS_HEALTHY = 1;
  private static final long UINT32_MAX = 0xFFFF_FFFFL;

  private XdsMessages() {}

  /// Returns a `DiscoveryResponse`.
  static byte[] response(
      ResourceType type, String version, String nonce, List<ByteString> resources) {
    ProtoWriter response =
        message()
            .put(1, version) // version_info
            .put(4, type.url()) // type_url
            .put(5, nonce); // nonce
    for (ByteString resource : resources) {
      response.put(2, any(type.url(), resource)); // resources
    }
    return response.encode().toByteArray();
  }

  /// Returns a `Cluster` that gets its endpoints over the same stream.
  static ByteString cluster(String name) {
    ProtoWriter source =
        message()
            .put(3, message()) // ads
            .put(6, API_VERSION_V3); // resource_api_version
    return message()
        .put(1, name) // name
        .put(2, DISCOVERY_TYPE_EDS) // type
        .put(3, message().put(1, source)) // eds_cluster_config.eds_config
        .encode();
  }

  /// Returns a `Listener` for a gRPC client, which routes every call to the cluster of that name.
  static ByteString listener(String name) {
    ProtoWriter route =
        message()
            .put(1, message().put(1, "")) // match.prefix
            .put(2, message().put(1, name)); // route.cluster
    ProtoWriter virtualHost =
        message()
            .put(1, name) // name
            .put(2, "*") // domains
            .put(3, route); // routes
    ProtoWriter routerFilter =
        message()
            .put(1, "envoy.filters.http.router") // name
            .put(4, any(ResourceType.URL_PREFIX + ROUTER, ByteString.EMPTY)); // typed_config
    ProtoWriter manager =
        message()
            .put(2, name) // stat_prefix
            .put(4, message().put(1, name).put(2, virtualHost)) // route_config
            .put(5, routerFilter); // http_filters
    ProtoWriter packed = any(ResourceType.URL_PREFIX + HTTP_CONNECTION_MANAGER, manager.encode());
    return message()
        .put(1, name) // name
        .put(19, message().put(1, packed)) // api_listener.api_listener
        .encode();
  }

  /// Returns a `ClusterLoadAssignment`.
  static ByteString endpoints(String name, List<EndpointGroup> groups) {
    ProtoWriter assignment = message().put(1, name); // cluster_name
    for (EndpointGroup group : groups) {
      assignment.put(2, localityEndpoints(group)); // endpoints
    }
    return assignment.encode();
  }

  /// Returns a `LocalityLbEndpoints`.
  private static ProtoWriter localityEndpoints(EndpointGroup group) {
    ProtoWriter locality =
        message()
            .put(1, group.datacenter()) // region
            .put(2, "tier-" + group.tier()) // zone
            .put(3, "weight-" + group.weight()); // sub_zone
    long totalWeight = Math.min((long) group.weight() * group.addresses().size(), UINT32_MAX);
    ProtoWriter endpoints =
        message()
            .put(1, locality) // locality
            .put(3, message().put(1, totalWeight)) // load_balancing_weight.value
            .put(5, group.priority()); // priority
    for (EndpointGroup.Address address : group.addresses()) {
      endpoints.put(2, endpoint(address, group.weight())); // lb_endpoints
    }
    return endpoints;
  }

  /// Returns an `LbEndpoint`.
  private static ProtoWriter endpoint(EndpointGroup.Address address, int weight) {
    ProtoWriter socket =
        message()
            .put(2, address.ip()) // address
            .put(3, address.port()); // port_value
    return message()
        .put(1, message().put(1, message().put(1, socket))) // endpoint.address.socket_address
        .put(2, HEALTH_STATUS_HEALTHY) // health_status
        .put(4, message().put(1, weight)); // load_balancing_weight.value
  }

  /// Returns a `google.protobuf.Any`.
  private static ProtoWriter any(String typeUrl, ByteString value) {
    return message().put(1, typeUrl).put(2, value);
  }
}
