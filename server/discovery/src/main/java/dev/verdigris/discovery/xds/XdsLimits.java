package dev.verdigris.discovery.xds;

/// The limits of the xDS server. A stream that exceeds one ends with `RESOURCE_EXHAUSTED`.
///
/// @param clientsMax the most connections, and the most streams. Further connections are closed
/// @param resourcesMax the most distinct endpoint lists to which clients subscribe
/// @param subscriptionsMax the most resource names of all streams together
record XdsLimits(int clientsMax, int resourcesMax, int subscriptionsMax) {
  static final XdsLimits DEFAULT = new XdsLimits(1_024, 50_000, 250_000);

  static final int REQUEST_BYTES_MAX = 4 << 20;
  static final int NAME_CHARS_MAX = 512;
}
