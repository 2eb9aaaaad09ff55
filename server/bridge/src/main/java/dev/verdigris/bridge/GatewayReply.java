package dev.verdigris.bridge;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to the [BridgeRequest] `status`.
///
/// @param reason why the gateway copies nothing, or empty
public record GatewayReply(
    String region, String state, String reason, List<Region> regions, List<BridgeStatus> bridges)
    implements AdminReply {
  public static GatewayReply fromJson(@Nullable Object json) {
    return new GatewayReply(
        text(json, "region"),
        text(json, "state"),
        text(json, "reason"),
        list(json, "regions", Region::fromJson),
        list(json, "bridges", BridgeStatus::fromJson));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("region", region);
    json.put("state", state);
    json.put("reason", reason);
    json.put("regions", regions);
    json.put("bridges", bridges);
  }

  /// A row of `bridge_regions`.
  ///
  /// @param rttMillis the SQL value, which is null if it is unknown
  public record Region(String name, String status, long sinceMillis, @Nullable Object rttMillis)
      implements AdminReply {
    public static Region fromJson(@Nullable Object json) {
      return new Region(
          text(json, "region"), text(json, "status"), number(json, "since"), at(json, "rtt_ms"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("region", name);
      json.put("status", status);
      json.put("since", sinceMillis);
      json.put("rtt_ms", rttMillis);
    }
  }

  public record BridgeStatus(
      String name,
      String direction,
      String table,
      String status,
      String reason,
      long rows,
      long held)
      implements AdminReply {
    public static BridgeStatus fromJson(@Nullable Object json) {
      return new BridgeStatus(
          text(json, "name"),
          text(json, "direction"),
          text(json, "table"),
          text(json, "status"),
          text(json, "reason"),
          number(json, "rows"),
          number(json, "held"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("name", name);
      json.put("direction", direction);
      json.put("table", table);
      json.put("status", status);
      json.put("reason", reason);
      json.put("rows", rows);
      json.put("held", held);
    }
  }
}
