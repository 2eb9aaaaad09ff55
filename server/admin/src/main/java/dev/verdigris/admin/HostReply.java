package dev.verdigris.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One host in the reply to [BasicCommand#HOSTS]. A string is empty if its value is unknown.
///
/// @param id its actor ID
/// @param address its gossip address, without the port if it is no member any more
/// @param state as in the view `verdigris_hosts`
/// @param since when this node saw `state` change; null until this node is ready
/// @param agent the state of its agent in the membership: `alive`, `suspect` or `down`
/// @param rttMillis the round-trip time; null if the agent is down or has not been measured
public record HostReply(
    String name,
    String id,
    String address,
    String state,
    @Nullable Instant since,
    String agent,
    boolean isFlapping,
    String release,
    String role,
    @Nullable Double rttMillis,
    boolean isSelf)
    implements AdminReply {
  public boolean isRemoved() {
    return state.equals("removed");
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("name", name);
    json.put("id", id);
    json.put("addr", address);
    json.put("state", state);
    json.put("since", since == null ? null : since.toString());
    json.put("agent", agent);
    json.put("flapping", isFlapping);
    json.put("release", release);
    json.put("role", role);
    json.put("rtt_ms", rttMillis);
    json.put("self", isSelf);
  }

  public static HostReply fromJson(@Nullable Object json) {
    return new HostReply(
        JsonFields.text(json, "name"),
        JsonFields.text(json, "id"),
        JsonFields.text(json, "addr"),
        JsonFields.text(json, "state"),
        JsonFields.at(json, "since") instanceof String since ? Instant.parse(since) : null,
        JsonFields.text(json, "agent"),
        JsonFields.flag(json, "flapping"),
        JsonFields.text(json, "release"),
        JsonFields.text(json, "role"),
        JsonFields.at(json, "rtt_ms") instanceof Number millis ? millis.doubleValue() : null,
        JsonFields.flag(json, "self"));
  }
}
