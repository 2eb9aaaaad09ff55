package dev.verdigris.discovery.xds;

import dev.verdigris.discovery.catalog.LatencyTiers;
import dev.verdigris.discovery.model.Instance;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/// The endpoints of a service that share a latency tier and a weight, which are sent as one
/// locality. Envoy obeys the weights of endpoints, but gRPC's round robin only those of localities.
///
/// @param priority the rank of `tier` among the tiers of the service, starting at 0 without gaps
/// @param weight the weight of each endpoint, at least 1
record EndpointGroup(
    String datacenter, int tier, int priority, int weight, List<Address> addresses) {

  record Address(String ip, int port) {}

  /// Groups instances that have an IP address. Clients reject an address that occurs twice and the
  /// weight 0, so such instances are left out; if all weights are 0, they count as 1.
  ///
  /// @param regions the instances of this cluster, and then those of each region, which is one tier
  static List<EndpointGroup> of(List<List<Instance>> regions, ToIntFunction<String> tierOfNode) {
    boolean hasWeights = regions.stream().flatMap(List::stream).anyMatch(each -> each.weight() > 0);
    var seen = new HashSet<Address>();
    var datacenters = new HashMap<Integer, String>();
    var byTier = new TreeMap<Integer, SortedMap<Integer, List<Address>>>();
    for (int rank = 0; rank < regions.size(); rank++) {
      for (Instance instance : regions.get(rank)) {
        int weight = hasWeights ? instance.weight() : 1;
        var address = new Address(text(instance), instance.service().port());
        if (weight > 0 && seen.add(address)) {
          int tier =
              rank == 0
                  ? tierOfNode.applyAsInt(instance.node().name())
                  : LatencyTiers.UNMEASURED + rank;
          datacenters.putIfAbsent(tier, instance.node().datacenter());
          byTier
              .computeIfAbsent(tier, _ -> new TreeMap<>())
              .computeIfAbsent(weight, _ -> new ArrayList<>())
              .add(address);
        }
      }
    }
    var groups = new ArrayList<EndpointGroup>();
    byTier.forEach((tier, byWeight) -> {
      int priority = byTier.headMap(tier).size();
      String datacenter = Objects.requireNonNull(datacenters.get(tier));
      byWeight.forEach((weight, addresses) ->
          groups.add(new EndpointGroup(datacenter, tier, priority, weight, addresses)));
    });
    return groups;
  }

  /// Returns the IP address without an IPv6 zone, which means nothing on another host.
  private static String text(Instance instance) {
    InetAddress ip = Objects.requireNonNull(instance.ip());
    String text = ip.getHostAddress();
    int zone = text.indexOf('%');
    return zone < 0 ? text : text.substring(0, zone);
  }
}
