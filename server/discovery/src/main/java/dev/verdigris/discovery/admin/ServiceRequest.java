package dev.verdigris.discovery.admin;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.RequestArguments;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An admin request in the group `Service`.
public sealed interface ServiceRequest extends AdminRequest {
  /// Registers the services and checks in a definition file, all or none.
  ///
  /// @param document the parsed content of the file
  record Register(Object document) implements ServiceRequest {}

  /// @param node empty for the node that receives the request
  /// @param ifExists whether an unknown instance is no error
  record Deregister(String node, String id, boolean ifExists) implements ServiceRequest {
    public Deregister(String node, String id) {
      this(node, id, false);
    }
  }

  /// Removes a failed or external node.
  record RemoveNode(String node) implements ServiceRequest {}

  /// @param id empty for the whole node
  record Maintenance(String id, boolean enable, String reason) implements ServiceRequest {}

  /// @param service empty for all services
  /// @param node empty for all nodes
  record ListInstances(String service, String node) implements ServiceRequest {}

  /// Asks why this node does or does not return each instance of a service.
  record Explain(String service) implements ServiceRequest {}

  /// Asks for the definitions that clients have registered with this node, which may contain secrets.
  /// The node replies with a [RegistrationReply] for each.
  record Export() implements ServiceRequest {}

  /// Takes this node's instances out of service, and stops it.
  record Leave() implements ServiceRequest {}

  @Override
  default Object toJson() {
    Map<String, Object> command =
        switch (this) {
          case Register(var document) -> Map.of("Register", document);
          case Deregister(var node, var id, var ifExists) ->
              Map.of("Deregister", Map.of("node", node, "id", id, "if_exists", ifExists));
          case RemoveNode(var node) -> Map.of("RemoveNode", Map.of("node", node));
          case Maintenance(var id, var enable, var reason) ->
              Map.of("Maintenance", Map.of("id", id, "enable", enable, "reason", reason));
          case ListInstances(var service, var node) ->
              Map.of("List", Map.of("service", service, "node", node));
          case Explain(var service) -> Map.of("Explain", Map.of("service", service));
          case Export _ -> Map.of("Export", Map.of());
          case Leave _ -> Map.of("Leave", Map.of());
        };
    return Map.of("Service", command);
  }

  /// Returns the request that `json` encodes, or null if it encodes another.
  static @Nullable ServiceRequest fromJson(Object json) {
    RequestArguments.Command command = RequestArguments.Command.in(json, "Service");
    if (command == null) {
      return null;
    }
    RequestArguments fields = command.arguments();
    return switch (command.name()) {
      case "Register" -> new Register(fields.fields());
      case "Deregister" ->
          new Deregister(fields.asText("node"), fields.asText("id"), fields.flag("if_exists"));
      case "RemoveNode" -> new RemoveNode(fields.asText("node"));
      case "Maintenance" ->
          fields.get("enable") instanceof Boolean enable
              ? new Maintenance(fields.asText("id"), enable, fields.asText("reason"))
              : null;
      case "List" -> new ListInstances(fields.asText("service"), fields.asText("node"));
      case "Explain" -> new Explain(fields.asText("service"));
      case "Export" -> new Export();
      case "Leave" -> new Leave();
      default -> null;
    };
  }
}
