package dev.verdigris.discovery.xds;

/// The limits of the xDS server. A stream that exceeds one ends with `RESOURCE_EXHAUSTED`.
///
/// @param connectionsMax further connections are closed
/// @param streamsMax the most streams of all connections together. gRPC opens one for each target
/// @param resourcesMax the most distinct endpoint lists to which clients subscribe
/// @param subscriptionsMax the most resource names of all streams together
record XdsLimits(int connectionsMax, int streamsMax, int resourcesMax, int subscriptionsMax) {
  static final XdsLimits DEFAULT = new XdsLimits(1_024, 16_384, 50_000, 250_000);

  static final int REQUEST_BYTES_MAX = 4 << 20;
  static final int NAME_CHARS_MAX = 512;
}
