package dev.verdigris.cli.doctor;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Finds the unreachable peers that are no fault, because an autoscaler replaces them without notice.
final class ReplaceableHosts {
  private static final int ADDRESSES_SHOWN_MAX = 10;

  private final Map<String, List<AdminResponse>> membersByAddress;
  private final Map<String, List<AdminResponse>> holdersByAddress;
  private final boolean managesCertificates;
  private final boolean isIsolated;

  /// @param members the response to `{"Cluster":"MembershipStates"}`
  /// @param certified the response to `{"Pki":"ListNodes"}`; empty if the cluster does not manage its CA
  ReplaceableHosts(List<AdminResponse> members, List<AdminResponse> certified) {
    membersByAddress =
        members.stream().collect(Collectors.groupingBy(each -> each.text("id", "addr")));
    holdersByAddress =
        certified.stream()
            .filter(each -> !each.flag("revoked"))
            .collect(Collectors.groupingBy(each -> each.text("addr")));
    managesCertificates = !certified.isEmpty();
    isIsolated = members.stream().allMatch(ReplaceableHosts::isDown);
  }

  /// Returns whether a peer is an unattended host that is down. Once its certificate has expired and the
  /// cluster has forgotten it, only its address in `gossip.bootstrap` remains, which counts too.
  boolean contains(AdminResponse unreached) {
    String address = unreached.text("addr");
    List<AdminResponse> membersThere = membersByAddress.getOrDefault(address, List.of());
    List<AdminResponse> holders = holdersByAddress.getOrDefault(address, List.of());
    if (!managesCertificates
        || isIsolated
        || !membersThere.stream().allMatch(ReplaceableHosts::isDown)) {
      return false;
    }
    return holders.isEmpty()
        ? membersThere.isEmpty()
        : holders.stream().allMatch(each -> each.has("unattended") && each.flag("unattended"));
  }

  /// @param unreached the response to `{"Cluster":"Unreached"}`
  List<Finding> examine(List<AdminResponse> unreached, HostNames names) {
    List<AdminResponse> gone = unreached.stream().filter(this::contains).toList();
    return gone.isEmpty()
        ? List.of()
        : List.of(
            Finding.notice(
                Finding.count(
                        gone.size(),
                        "unattended or former host is unreachable: ",
                        "unattended or former hosts are unreachable: ")
                    + gone.stream()
                        .limit(ADDRESSES_SHOWN_MAX)
                        .map(each -> names.at(each.text("addr")) + " (" + each.text("why") + ")")
                        .collect(Collectors.joining(", ")),
                "a host that has been replaced needs nothing; if gossip.bootstrap lists it, you can"
                    + " remove it there"));
  }

  private static boolean isDown(AdminResponse member) {
    return member.text("state").equals("Down");
  }
}
