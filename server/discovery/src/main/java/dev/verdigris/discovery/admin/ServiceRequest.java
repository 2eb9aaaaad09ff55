package dev.verdigris.discovery.admin;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.RequestArguments;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An admin request in the group `Service`.
public sealed interface ServiceRequest extends AdminRequest {
  /// Request `{"Service":{"Register":DOCUMENT}}`: Registers everything in a
  /// [definition file](discovery.md#service-definitions), or nothing. Removes the checks that an
  /// instance no longer lists.
  ///
  /// @param document the parsed content of the file
  record Register(Object document) implements ServiceRequest {}

  /// Request `{"Service":{"Deregister":{"node":"","id":"web"}}}`: Removes an instance. An empty
  /// `node` is this node. With `"if_exists":true`, an unknown instance is no error.
  ///
  /// @param node empty for the node that receives the request
  /// @param ifExists whether an unknown instance is no error
  record Deregister(String node, String id, boolean ifExists) implements ServiceRequest {
    public Deregister(String node, String id) {
      this(node, id, false);
    }
  }

  /// Request `{"Service":{"RemoveNode":{"node":"b"}}}`: Deletes the rows of a failed or external
  /// node.
  record RemoveNode(String node) implements ServiceRequest {}

  /// Request `{"Service":{"Maintenance":{"id":"web","enable":true,"reason":""}}}`: Starts or ends a
  /// maintenance. An empty `id` is the whole node.
  ///
  /// @param id empty for the whole node
  record Maintenance(String id, boolean enable, String reason) implements ServiceRequest {}

  /// Request `{"Service":{"List":{"service":"","node":""}}}`: One
  /// `{service, id, node, datacenter, address, port, tags, meta, status, unsupervised, checks}` for
  /// each matching instance.
  ///
  /// @param service empty for all services
  /// @param node empty for all nodes
  record ListInstances(String service, String node) implements ServiceRequest {}

  /// Request `{"Service":{"Explain":{"service":"web"}}}`: One
  /// [explanation](http.md#post-v1discoveryexplain) for each instance.
  record Explain(String service) implements ServiceRequest {}

  /// Request `{"Service":{"Export":{}}}`: One `{service}` or `{check}` for each definition that a
  /// client has registered with this node. A check may contain secrets.
  ///
  /// See [RegistrationReply].
  record Export() implements ServiceRequest {}

  /// Request `{"Service":{"Leave":{}}}`: Withdraws this node's instances from all answers, and
  /// shuts it down.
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
