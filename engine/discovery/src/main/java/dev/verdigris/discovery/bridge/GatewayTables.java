package dev.verdigris.discovery.bridge;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `bridge_gateways` and `bridge_regions` in one cluster, as a gateway's node in it has them.
public interface GatewayTables {
  /// Returns the gateways by ID.
  Map<String, GatewayRow> gateways();

  void put(GatewayRow gateway);

  void deleteGateway(String id);

  /// Deletes the services and breakers of the regions without a gateway.
  void deleteRetiredRegions();

  /// Returns each region's name, status, `since` and round-trip time.
  List<Row> regions();

  /// @param keepsSince whether an existing row keeps its time
  /// @param rttMillis null to keep the stored value
  void putRegion(String region, String status, boolean keepsSince, @Nullable Long rttMillis);

  void deleteRegion(String region);
}
