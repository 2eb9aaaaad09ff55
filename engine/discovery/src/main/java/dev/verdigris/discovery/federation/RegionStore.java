package dev.verdigris.discovery.federation;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// A host's tables for regions, whose rows are not trusted. Service names are in lowercase.
public interface RegionStore {
  /// Precedes a region's name in the column `service` of the details. The items of such a row are
  /// the services that are wanted from that region.
  String WANT = "WANT ";

  /// A row of `bridge_regions`.
  record Region(String name, String status, long sinceMillis) {}

  /// Returns the other regions, nearest first.
  List<Region> regions(String ownDatacenter);

  /// Returns the first services of a region by name.
  List<String> remoteServices(String region, long limit);

  Summary remoteSummary(String region, String service);

  /// Returns a service's rows by item, or none if they exceed `charsMax` together.
  Map<String, Detail> remoteDetails(String region, String service, long charsMax);

  /// Returns the services that this region's hosts have looked up lately, by their region.
  Map<String, Set<String>> interests();

  /// Returns the services that other regions want from this one.
  Set<String> wanted(String ownDatacenter);

  /// Returns the services under which this node has exported anything.
  Set<String> exportedServices();

  Summary exportedSummary(String service);

  Map<String, Detail> exportedDetails(String service);
}
