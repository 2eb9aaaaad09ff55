package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.access.Resource;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.model.Instance;

/// What the lists in a response may include, as in Consul. Use it while the response is rendered.
final class Visibility {
  private Visibility() {}

  static boolean ofNode(Request request, String node) {
    return request.caller().mayRead(Resource.NODE, node);
  }

  /// For lists that do not reveal the instance's node, or that are those of one node.
  static boolean ofService(Request request, Instance instance) {
    return request.caller().mayRead(Resource.SERVICE, instance.service().name());
  }

  static boolean ofInstance(Request request, Instance instance) {
    return ofService(request, instance) && ofNode(request, instance.node().name());
  }

  /// For the checks in the catalog.
  static boolean ofCheck(Request request, CheckEntry check) {
    Instance instance = check.instance();
    return instance == null ? ofNode(request, check.node().name()) : ofInstance(request, instance);
  }

  /// For the checks of this agent, whose name a client knows anyway.
  static boolean ofLocalCheck(Request request, CheckEntry check) {
    Instance instance = check.instance();
    return instance == null ? ofNode(request, check.node().name()) : ofService(request, instance);
  }
}
