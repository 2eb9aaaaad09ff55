package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import org.jspecify.annotations.Nullable;

/// One peer in the reply to [BasicCommand#UNREACHABLE_PEERS].
///
/// @param address a host name if that does not resolve
public record UnreachablePeerReply(String address, String reason, long seconds)
    implements AdminReply {
  public static UnreachablePeerReply fromJson(@Nullable Object json) {
    return new UnreachablePeerReply(text(json, "addr"), text(json, "why"), number(json, "seconds"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("addr", address);
    json.put("why", reason);
    json.put("seconds", seconds);
  }
}
