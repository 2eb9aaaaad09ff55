package dev.verdigris.discovery.historyservice;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.flagOrNull;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.discovery.history.HistoryEntry;
import dev.verdigris.discovery.history.InstanceChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to a [HistoryRequest]. The lists have the newest element first.
///
/// @param beginsMillis the Unix time before which nothing is kept
/// @param nowMillis the node's time, which may differ from the client's
/// @param next the cursor for older entries, or 0 if there are none
public record HistoryReply(
    long beginsMillis,
    long nowMillis,
    long next,
    List<Entry> entries,
    List<Request> requests,
    boolean hasMoreRequests)
    implements AdminReply {
  public static HistoryReply fromJson(@Nullable Object json) {
    return new HistoryReply(
        number(json, "begins"),
        number(json, "now"),
        number(json, "next"),
        list(json, "entries", Entry::fromJson),
        list(json, "requests", Request::fromJson),
        flag(json, "more_requests"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("begins", beginsMillis);
    json.put("now", nowMillis);
    json.put("next", next);
    json.put("entries", entries);
    json.put("requests", requests);
    json.put("more_requests", hasMoreRequests);
  }

  /// The JSON form of a [HistoryEntry].
  public sealed interface Entry extends AdminReply {
    static Entry of(HistoryEntry entry) {
      return switch (entry) {
        case HistoryEntry.Changes changes -> Change.of(changes);
        case HistoryEntry.Gap gap -> new Gap(gap.untilMillis(), gap.sinceMillis(), gap.reason());
      };
    }

    static Entry fromJson(@Nullable Object json) {
      return text(json, "change").equals("gap") ? Gap.fromJson(json) : Change.fromJson(json);
    }
  }

  /// One change of an instance, or the summary of several.
  ///
  /// @param isModified null from a node of release 0.6.0, as is `between`
  public record Change(
      long timeMillis,
      long sinceMillis,
      String change,
      String reason,
      String detail,
      String service,
      String id,
      String node,
      String datacenter,
      String address,
      String before,
      String after,
      String evidence,
      @Nullable Boolean isModified,
      long count,
      @Nullable String between,
      long event)
      implements Entry {
    static Change of(HistoryEntry.Changes changes) {
      InstanceChange last = changes.last();
      return new Change(
          last.atMillis(),
          changes.sinceMillis(),
          changes.count() > 1 ? "flapped" : last.label(),
          last.reason(),
          last.detail(),
          last.subject().service(),
          last.subject().id(),
          last.subject().node(),
          last.subject().datacenter(),
          last.address(),
          last.before().label(),
          last.after().label(),
          last.evidence(),
          changes.isModification(),
          changes.count(),
          changes.describeInterruptions(),
          changes.event());
    }

    public static Change fromJson(@Nullable Object json) {
      return new Change(
          number(json, "time"),
          number(json, "since"),
          text(json, "change"),
          text(json, "reason"),
          text(json, "detail"),
          text(json, "service"),
          text(json, "id"),
          text(json, "node"),
          text(json, "datacenter"),
          text(json, "address"),
          text(json, "before"),
          text(json, "after"),
          text(json, "evidence"),
          flagOrNull(json, "modified"),
          number(json, "count"),
          textOrNull(json, "between"),
          number(json, "event"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("time", timeMillis);
      json.put("since", sinceMillis);
      json.put("change", change);
      json.put("reason", reason);
      json.put("detail", detail);
      json.put("service", service);
      json.put("id", id);
      json.put("node", node);
      json.put("datacenter", datacenter);
      json.put("address", address);
      json.put("before", before);
      json.put("after", after);
      json.put("evidence", evidence);
      json.putIfPresent("modified", isModified);
      json.put("count", count);
      json.putIfPresent("between", between);
      json.put("event", event);
    }
  }

  /// A period whose changes are missing.
  public record Gap(long untilMillis, long sinceMillis, String reason) implements Entry {
    public static Gap fromJson(@Nullable Object json) {
      return new Gap(number(json, "time"), number(json, "since"), text(json, "reason"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("time", untilMillis);
      json.put("since", sinceMillis);
      json.put("change", "gap");
      json.put("reason", reason);
    }
  }

  /// A client's request that changed services or deleted keys.
  public record Request(
      long timeMillis,
      String user,
      String client,
      String action,
      String service,
      String node,
      String target,
      String detail,
      String description)
      implements AdminReply {
    public static Request fromJson(@Nullable Object json) {
      return new Request(
          number(json, "time"),
          text(json, "user"),
          text(json, "client"),
          text(json, "action"),
          text(json, "service"),
          text(json, "node"),
          text(json, "target"),
          text(json, "detail"),
          text(json, "description"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("time", timeMillis);
      json.put("user", user);
      json.put("client", client);
      json.put("action", action);
      json.put("service", service);
      json.put("node", node);
      json.put("target", target);
      json.put("detail", detail);
      json.put("description", description);
    }
  }
}
