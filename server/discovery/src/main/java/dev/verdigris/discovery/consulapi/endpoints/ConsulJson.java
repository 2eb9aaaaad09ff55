package dev.verdigris.discovery.consulapi.endpoints;

import static dev.verdigris.discovery.consulapi.json.JsonType.BOOLEAN;
import static dev.verdigris.discovery.consulapi.json.JsonType.STRING;
import static dev.verdigris.discovery.consulapi.json.JsonType.listOf;
import static dev.verdigris.discovery.consulapi.json.JsonType.mapOf;

import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.consulapi.json.ObjectType;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The catalog's values as Consul writes them. Filters select the same fields.
final class ConsulJson {
  static final JsonType<List<String>> STRINGS = listOf(STRING);
  static final JsonType<Map<String, String>> STRING_MAP = mapOf(STRING);

  private static final ObjectType<Service.Weights> WEIGHTS =
      new ObjectType<Service.Weights>()
          .integer("Passing", Service.Weights::passing)
          .integer("Warning", Service.Weights::warning);

  private static final ObjectType<Service.TaggedAddress> TAGGED_ADDRESS =
      new ObjectType<Service.TaggedAddress>()
          .string("Address", Service.TaggedAddress::address)
          .integer("Port", Service.TaggedAddress::port);

  private static final ObjectType<Service.NamedPort> NAMED_PORT =
      new ObjectType<Service.NamedPort>()
          .string("Name", Service.NamedPort::name)
          .integer("Port", Service.NamedPort::port)
          .field("Default", BOOLEAN, Service.NamedPort::isDefault);

  private static final ObjectType<Service.Extras> LOCALITY =
      new ObjectType<Service.Extras>()
          .string("Region", Service.Extras::region)
          .string("Zone", Service.Extras::zone);

  static final ObjectType<NodeView> NODE =
      nodeFields(Function.<NodeView>identity(), "Meta")
          .integer("CreateIndex", NodeView::createIndex)
          .integer("ModifyIndex", NodeView::modifyIndex);

  /// An instance in the responses of `/v1/agent`.
  static final ObjectType<Instance> AGENT_SERVICE =
      serviceFields(new ObjectType<>(), "", "Service")
          .string("Datacenter", each -> each.node().datacenter());

  static final ObjectType<Instance> SERVICE =
      withIndexes(serviceFields(new ObjectType<>(), "", "Service"));

  /// An element of `/v1/catalog/service`.
  static final ObjectType<Instance> CATALOG_ENTRY =
      withIndexes(serviceFields(nodeFields(Instance::host, "NodeMeta"), "Service", "ServiceName"));

  static final ObjectType<CheckEntry> CHECK =
      new ObjectType<CheckEntry>()
          .string("Node", each -> each.node().name())
          .string("CheckID", each -> each.check().id())
          .string("Name", each -> each.check().name())
          .string("Status", each -> each.check().status().label())
          .string("Notes", each -> each.check().notes())
          .string("Output", each -> each.check().output())
          .string("ServiceID", each -> each.check().serviceId())
          .string("ServiceName", each -> ofInstance(each, owner -> owner.service().name(), ""))
          .field(
              "ServiceTags",
              STRINGS,
              each -> ofInstance(each, owner -> owner.service().tags(), List.<String>of()))
          .string("Type", each -> each.check().type())
          .field(
              "Definition",
              JsonType.VERBATIM,
              each -> each.check().definition().isEmpty() ? "{}" : each.check().definition())
          .integer(
              "CreateIndex",
              each -> ofInstance(each, Instance::createIndex, each.node().createIndex()))
          .integer(
              "ModifyIndex",
              each -> ofInstance(each, Instance::modifyIndex, each.node().modifyIndex()));

  /// An element of `/v1/health/service`.
  static final ObjectType<Instance> HEALTH_ENTRY =
      new ObjectType<Instance>()
          .field("Node", NODE, Instance::host)
          .field("Service", SERVICE, each -> each)
          .field("Checks", listOf(CHECK), CheckEntry::affecting);

  private ConsulJson() {}

  private static <T> ObjectType<T> nodeFields(Function<T, NodeView> view, String metaName) {
    return new ObjectType<T>()
        .string("ID", each -> view.apply(each).node().id())
        .string("Node", each -> view.apply(each).name())
        .string("Address", each -> view.apply(each).node().address())
        .string("Datacenter", each -> view.apply(each).node().datacenter())
        .field("TaggedAddresses", STRING_MAP, each -> view.apply(each).node().taggedAddresses())
        .field(metaName, STRING_MAP, each -> view.apply(each).node().meta());
  }

  private static ObjectType<Instance> serviceFields(
      ObjectType<Instance> type, String prefix, String nameField) {
    return type.optional(prefix + "Kind", STRING, _ -> "", _ -> prefix.isEmpty())
        .string(prefix + "ID", each -> each.service().id())
        .string(nameField, each -> each.service().name())
        .field(prefix + "Tags", STRINGS, each -> each.service().tags())
        .string(prefix + "Address", each -> each.service().address())
        .optional(
            prefix + "TaggedAddresses",
            mapOf(TAGGED_ADDRESS),
            each -> extras(each).taggedAddresses(),
            Map::isEmpty)
        .field(prefix + "Meta", STRING_MAP, each -> each.service().meta())
        .integer(prefix + "Port", each -> each.service().port())
        .optional(prefix + "Ports", listOf(NAMED_PORT), each -> extras(each).ports(), List::isEmpty)
        .optional(prefix + "SocketPath", STRING, each -> extras(each).socketPath(), String::isEmpty)
        .optional(
            prefix + "Locality",
            LOCALITY,
            ConsulJson::extras,
            each -> each.region().isEmpty() && each.zone().isEmpty())
        .field(prefix + "Weights", WEIGHTS, each -> each.service().weights())
        .field(prefix + "EnableTagOverride", BOOLEAN, each -> extras(each).enableTagOverride());
  }

  private static ObjectType<Instance> withIndexes(ObjectType<Instance> type) {
    return type.integer("CreateIndex", Instance::createIndex)
        .integer("ModifyIndex", Instance::modifyIndex);
  }

  private static Service.Extras extras(Instance instance) {
    return instance.service().extras();
  }

  private static <V> V ofInstance(CheckEntry entry, Function<Instance, V> getter, V forNodeCheck) {
    Instance instance = entry.instance();
    return instance == null ? forNodeCheck : getter.apply(instance);
  }

  /// Returns the status of an instance as Consul's clients aggregate it.
  static String aggregatedStatus(Instance instance) {
    return instance.isInMaintenance() ? "maintenance" : instance.status().label();
  }
}
