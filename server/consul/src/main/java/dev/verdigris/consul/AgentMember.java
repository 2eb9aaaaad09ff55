package dev.verdigris.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import org.jspecify.annotations.Nullable;

/// A member of Consul's gossip pool, as `agent/members` lists it.
///
/// @param status Serf's number for the member's state
/// @param hasAcls whether the member announces that it enforces ACLs
public record AgentMember(String name, long status, boolean isServer, boolean hasAcls) {
  private static final long ALIVE = 1;
  private static final long LEFT = 3;
  private static final long FAILED = 4;

  public static AgentMember fromJson(@Nullable Object json) {
    Object tags = at(json, "Tags");
    return new AgentMember(
        text(json, "Name"),
        number(json, "Status"),
        text(tags, "role").equals("consul"),
        text(tags, "acls").equals("1"));
  }

  public boolean isAlive() {
    return status == ALIVE;
  }

  boolean hasLeft() {
    return status == LEFT;
  }

  boolean hasFailed() {
    return status == FAILED;
  }
}
