package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to [BasicCommand#HEALTH].
///
/// @param waiting the length of the queue of remote changes
public record HealthReply(
    Condition condition,
    Members members,
    LagReply.Total behind,
    long waiting,
    List<ProblemReply> problems)
    implements AdminReply {
  public static HealthReply fromJson(@Nullable Object json) {
    return new HealthReply(
        Condition.fromJson(json),
        Members.fromJson(at(json, "members")),
        LagReply.Total.fromJson(at(json, "behind")),
        number(json, "waiting"),
        list(json, "problems", ProblemReply::fromJson));
  }

  @Override
  public void writeTo(FieldWriter json) {
    condition.writeTo(json);
    json.put("members", members);
    json.put("behind", behind);
    json.put("waiting", waiting);
    json.put("problems", problems);
  }

  /// The health status of the node or its store, and the free disk space.
  ///
  /// @param status `well` or `unwell`
  /// @param since null if it is healthy, as is `reason`
  public record Condition(
      String status,
      @Nullable String since,
      @Nullable String reason,
      long diskFreeBytes,
      boolean isDiskNearlyFull)
      implements AdminReply {
    public boolean isHealthy() {
      return status.equals("well");
    }

    public static Condition fromJson(@Nullable Object json) {
      return new Condition(
          text(json, "health"),
          textOrNull(json, "unwell_since"),
          textOrNull(json, "unwell_reason"),
          number(json, "disk_free_bytes"),
          flag(json, "disk_nearly_full"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("health", status);
      json.putIfPresent("unwell_since", since);
      json.putIfPresent("unwell_reason", reason);
      json.put("disk_free_bytes", diskFreeBytes);
      json.put("disk_nearly_full", isDiskNearlyFull);
    }
  }

  /// The number of other members in each state.
  public record Members(long alive, long suspected, long down) implements AdminReply {
    public static Members fromJson(@Nullable Object json) {
      return new Members(number(json, "alive"), number(json, "suspected"), number(json, "down"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("alive", alive);
      json.put("suspected", suspected);
      json.put("down", down);
    }
  }
}
