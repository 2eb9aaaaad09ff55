package dev.verdigris.discovery.admin;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.map;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.admin.JsonFields;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One instance in the reply to [ServiceRequest.ListInstances].
///
/// @param query null from a node of release 0.6.0
/// @param verdict null from a node of release 0.6.0, and in the list of SQL instances
public record InstanceReply(
    String service,
    String id,
    String node,
    String datacenter,
    String address,
    long port,
    List<String> tags,
    Map<String, String> meta,
    @Nullable String query,
    String status,
    boolean isUnsupervised,
    List<CheckResult> checks,
    @Nullable Verdict verdict)
    implements AdminReply {
  public static InstanceReply fromJson(@Nullable Object json) {
    return new InstanceReply(
        text(json, "service"),
        text(json, "id"),
        text(json, "node"),
        text(json, "datacenter"),
        text(json, "address"),
        number(json, "port"),
        texts(json, "tags"),
        map(json, "meta", JsonFields::text),
        textOrNull(json, "query"),
        text(json, "status"),
        flag(json, "unsupervised"),
        list(json, "checks", CheckResult::fromJson),
        at(json, "evidence") == null ? null : Verdict.fromJson(json));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("service", service);
    json.put("id", id);
    json.put("node", node);
    json.put("datacenter", datacenter);
    json.put("address", address);
    json.put("port", port);
    json.put("tags", tags);
    json.put("meta", meta);
    json.putIfPresent("query", query);
    json.put("status", status);
    json.put("unsupervised", isUnsupervised);
    json.put("checks", checks);
    if (verdict != null) {
      verdict.writeTo(json);
    }
  }

  public record CheckResult(
      String id, String type, String status, String output, String notes, long changedAtMillis)
      implements AdminReply {
    public static CheckResult fromJson(@Nullable Object json) {
      return new CheckResult(
          text(json, "id"),
          text(json, "type"),
          text(json, "status"),
          text(json, "output"),
          text(json, "notes"),
          number(json, "changed_at"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("id", id);
      json.put("type", type);
      json.put("status", status);
      json.put("output", output);
      json.put("notes", notes);
      json.put("changed_at", changedAtMillis);
    }
  }

  /// Whether lookups return the instance, and why.
  public record Verdict(boolean isReturned, String evidence, String reason) implements AdminReply {
    public static Verdict fromJson(@Nullable Object json) {
      return new Verdict(flag(json, "returned"), text(json, "evidence"), text(json, "reason"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("returned", isReturned);
      json.put("evidence", evidence);
      json.put("reason", reason);
    }
  }
}
