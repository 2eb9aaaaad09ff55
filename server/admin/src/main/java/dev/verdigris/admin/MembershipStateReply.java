package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.intOrNull;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;

import org.jspecify.annotations.Nullable;

/// One member in the reply to [BasicCommand#MEMBERSHIP_STATES].
///
/// @param state `Alive`, `Suspect` or `Down`
/// @param name null if the node's name is unknown
public record MembershipStateReply(
    Identity identity,
    long incarnation,
    String state,
    @Nullable String name,
    @Nullable String release)
    implements AdminReply {
  public static MembershipStateReply fromJson(@Nullable Object json) {
    return new MembershipStateReply(
        Identity.fromJson(at(json, "id")),
        number(json, "incarnation"),
        text(json, "state"),
        textOrNull(json, "name"),
        textOrNull(json, "release"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("id", identity);
    json.put("incarnation", incarnation);
    json.put("state", state);
    json.putIfPresent("name", name);
    json.putIfPresent("release", release);
  }

  /// A member's identity.
  ///
  /// @param generation a hybrid timestamp
  public record Identity(
      String address, long clusterId, String actorId, @Nullable Integer memberId, long generation)
      implements AdminReply {
    public static Identity fromJson(@Nullable Object json) {
      return new Identity(
          text(json, "addr"),
          number(json, "cluster_id"),
          text(json, "id"),
          intOrNull(json, "member_id"),
          number(json, "ts"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("addr", address);
      json.put("cluster_id", clusterId);
      json.put("id", actorId);
      json.put("member_id", memberId);
      json.put("ts", generation);
    }
  }
}
