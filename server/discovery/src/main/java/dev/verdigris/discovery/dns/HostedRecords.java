package dev.verdigris.discovery.dns;

import dev.verdigris.discovery.hosts.Host;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The records of one name and type in a SQL zone, and those of them whose hosts are routable.
///
/// The first lookup after a change of the hosts selects them again, so a failure of many hosts costs
/// nothing for the names that no client asks for. Any thread may create the records, but only the `dns`
/// thread may call [#select].
final class HostedRecords {
  private final int type;
  private final RecordSet all;
  private final boolean keepsUnknownHosts;

  /// Includes the duplicates that [#all] drops, whose hosts may differ. Empty if no record has a host.
  private final List<Rdata> hosted;

  private RecordSet selected;
  private long hostsVersion = -1;

  /// @param records of one type, and at least one
  HostedRecords(List<Rdata> records, boolean keepsUnknownHosts) {
    this.keepsUnknownHosts = keepsUnknownHosts;
    type = records.getFirst().type();
    all = RecordSet.of(records);
    selected = all;
    hosted =
        records.stream().allMatch(each -> each.node() == null) ? List.of() : List.copyOf(records);
  }

  int type() {
    return type;
  }

  /// Leaves out the records of hosts that are not routable. If that leaves none, it returns those of
  /// the last known hosts, which exist only during and just after an isolation.
  ///
  /// @param version changes whenever `hosts` does
  RecordSet select(Map<String, Host> hosts, long version) {
    if (version != hostsVersion) {
      hostsVersion = version;
      List<Rdata> kept = filter(hosts, Host::isRoutable);
      kept = kept.isEmpty() ? filter(hosts, Host::isLastKnown) : kept;
      selected = kept.size() == hosted.size() ? all : RecordSet.of(kept);
    }
    return selected;
  }

  /// Keeps the records without a host too.
  private List<Rdata> filter(Map<String, Host> hosts, Predicate<Host> isKept) {
    return hosted.stream()
        .filter(each -> {
          Host host = each.node() == null ? null : hosts.get(each.node());
          return host == null ? each.node() == null || keepsUnknownHosts : isKept.test(host);
        })
        .toList();
  }
}
