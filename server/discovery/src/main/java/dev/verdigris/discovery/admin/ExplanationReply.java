package dev.verdigris.discovery.admin;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.discovery.healthtracker.Explanation;
import dev.verdigris.discovery.model.Instance;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One instance in the reply to [ServiceRequest.Explain]: the JSON form of an [Explanation].
///
/// @param query null from a node of release 0.6.0
public record ExplanationReply(
    String service,
    String id,
    String node,
    String datacenter,
    String address,
    long port,
    @Nullable String query,
    String status,
    boolean isReturned,
    String evidence,
    boolean isUnsupervised,
    String reason,
    List<Observation> observations)
    implements AdminReply {
  static ExplanationReply of(Explanation explanation) {
    Instance instance = explanation.instance();
    return new ExplanationReply(
        instance.service().name(),
        instance.service().id(),
        instance.node().name(),
        instance.node().datacenter(),
        instance.address(),
        instance.service().port(),
        Objects.requireNonNullElse(instance.query(), ""),
        instance.status().label(),
        explanation.isReturned(),
        explanation.evidence(),
        instance.isUnsupervised(),
        explanation.reason(),
        explanation.observations().stream().map(Observation::of).toList());
  }

  public static ExplanationReply fromJson(@Nullable Object json) {
    return new ExplanationReply(
        text(json, "service"),
        text(json, "id"),
        text(json, "node"),
        text(json, "datacenter"),
        text(json, "address"),
        number(json, "port"),
        textOrNull(json, "query"),
        text(json, "status"),
        flag(json, "returned"),
        text(json, "evidence"),
        flag(json, "unsupervised"),
        text(json, "reason"),
        list(json, "observations", Observation::fromJson));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("service", service);
    json.put("id", id);
    json.put("node", node);
    json.put("datacenter", datacenter);
    json.put("address", address);
    json.put("port", port);
    json.putIfPresent("query", query);
    json.put("status", status);
    json.put("returned", isReturned);
    json.put("evidence", evidence);
    json.put("unsupervised", isUnsupervised);
    json.put("reason", reason);
    json.put("observations", observations);
  }

  public record Observation(
      String observer, String subject, String result, long sinceMillis, String detail)
      implements AdminReply {
    static Observation of(Explanation.Observation seen) {
      return new Observation(
          seen.observer(), seen.subject(), seen.result(), seen.sinceMillis(), seen.detail());
    }

    public static Observation fromJson(@Nullable Object json) {
      return new Observation(
          text(json, "observer"),
          text(json, "subject"),
          text(json, "result"),
          number(json, "since"),
          text(json, "detail"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("observer", observer);
      json.put("subject", subject);
      json.put("result", result);
      json.put("since", sinceMillis);
      json.put("detail", detail);
    }
  }
}
