package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.consul.CatalogNode;
import dev.verdigris.consul.ServicePorts;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Status;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// An instance as `health/service` and a prepared query return it.
///
/// @param address the instance's own, or else its node's
/// @param status the worst status of its checks
record HealthEntry(
    CatalogNode node,
    String id,
    String service,
    String address,
    long port,
    Status status,
    List<String> tags,
    SortedMap<String, String> meta,
    long passingWeight,
    long warningWeight) {
  static HealthEntry fromJson(@Nullable Object json) {
    CatalogNode node = CatalogNode.fromJson(at(json, "Node"));
    Object service = at(json, "Service");
    String address = text(service, "Address");
    return new HealthEntry(
        node,
        text(service, "ID"),
        text(service, "Service"),
        address.isEmpty() ? node.address() : address,
        ServicePorts.portOf(service),
        list(json, "Checks", ApiEntries::check).stream()
            .map(Check::status)
            .reduce(Status.PASSING, Status::worst),
        texts(service, "Tags"),
        ApiEntries.strings(at(service, "Meta")),
        number(at(service, "Weights"), "Passing"),
        number(at(service, "Weights"), "Warning"));
  }

  /// Returns a name that is the same before and after the instance's host has moved.
  String instance() {
    return node.host() + "/" + id;
  }

  String describe() {
    return "%s at %s:%d, %s, tags %s, metadata %s, weights %d/%d"
        .formatted(
            service, address, port, status.label(), tags, meta, passingWeight, warningWeight);
  }
}
