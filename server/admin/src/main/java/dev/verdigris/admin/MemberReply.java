package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.elements;
import static dev.verdigris.admin.JsonFields.intOrNull;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.numberOrNull;
import static dev.verdigris.admin.JsonFields.objectOrNull;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One active peer in the reply to [BasicCommand#MEMBERS].
///
/// @param roundTripMillis the newest first; null if none was measured
/// @param name null if the node's name is unknown
public record MemberReply(
    String id,
    @Nullable List<Long> roundTripMillis,
    State state,
    @Nullable String name,
    @Nullable String release)
    implements AdminReply {
  public static MemberReply fromJson(@Nullable Object json) {
    return new MemberReply(
        text(json, "id"),
        objectOrNull(json, "rtts", times -> elements(times, each -> ((Number) each).longValue())),
        State.fromJson(at(json, "state")),
        textOrNull(json, "name"),
        textOrNull(json, "release"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("id", id);
    json.put("rtts", roundTripMillis);
    json.put("state", state);
    json.putIfPresent("name", name);
    json.putIfPresent("release", release);
  }

  /// Corrosion's description of a member. The times are hybrid timestamps.
  public record State(
      String address,
      long clusterId,
      @Nullable Long lastSync,
      @Nullable Integer memberId,
      @Nullable Integer ring,
      long generation)
      implements AdminReply {
    public static State fromJson(@Nullable Object json) {
      return new State(
          text(json, "addr"),
          number(json, "cluster_id"),
          numberOrNull(json, "last_sync_ts"),
          intOrNull(json, "member_id"),
          intOrNull(json, "ring"),
          number(json, "ts"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("addr", address);
      json.put("cluster_id", clusterId);
      json.put("last_sync_ts", lastSync);
      json.put("member_id", memberId);
      json.put("ring", ring);
      json.put("ts", generation);
    }
  }
}
