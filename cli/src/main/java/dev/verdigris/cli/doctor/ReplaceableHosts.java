package dev.verdigris.cli.doctor;

import dev.verdigris.admin.MembershipStateReply;
import dev.verdigris.admin.UnreachablePeerReply;
import dev.verdigris.pki.CertifiedNodeReply;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Finds the unreachable peers that are no fault, because an autoscaler replaces them without notice.
final class ReplaceableHosts {
  private static final int ADDRESSES_SHOWN_MAX = 10;

  private final Map<String, List<MembershipStateReply>> membersByAddress;
  private final Map<String, List<CertifiedNodeReply>> holdersByAddress;
  private final boolean managesCertificates;
  private final boolean isIsolated;

  /// @param certified the response to `{"Pki":"ListNodes"}`; empty if the cluster does not manage its CA
  ReplaceableHosts(List<MembershipStateReply> members, List<CertifiedNodeReply> certified) {
    membersByAddress =
        members.stream().collect(Collectors.groupingBy(each -> each.identity().address()));
    holdersByAddress =
        certified.stream()
            .filter(each -> !each.isRevoked())
            .collect(Collectors.groupingBy(CertifiedNodeReply::address));
    managesCertificates = !certified.isEmpty();
    isIsolated = members.stream().allMatch(ReplaceableHosts::isDown);
  }

  /// Returns whether a peer is an unattended host that is down. Once its certificate has expired and the
  /// cluster has forgotten it, only its address in `gossip.bootstrap` remains, which counts too.
  boolean contains(UnreachablePeerReply unreached) {
    String address = unreached.address();
    List<MembershipStateReply> membersThere = membersByAddress.getOrDefault(address, List.of());
    List<CertifiedNodeReply> holders = holdersByAddress.getOrDefault(address, List.of());
    if (!managesCertificates
        || isIsolated
        || !membersThere.stream().allMatch(ReplaceableHosts::isDown)) {
      return false;
    }
    return holders.isEmpty()
        ? membersThere.isEmpty()
        : holders.stream().allMatch(CertifiedNodeReply::isUnattended);
  }

  List<Finding> examine(List<UnreachablePeerReply> unreached, HostNames names) {
    List<UnreachablePeerReply> gone = unreached.stream().filter(this::contains).toList();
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
                        .map(each -> names.at(each.address()) + " (" + each.reason() + ")")
                        .collect(Collectors.joining(", ")),
                "a host that has been replaced needs nothing; if gossip.bootstrap lists it, you can"
                    + " remove it there"));
  }

  private static boolean isDown(MembershipStateReply member) {
    return member.state().equals("Down");
  }
}
