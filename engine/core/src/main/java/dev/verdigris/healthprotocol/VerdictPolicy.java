package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.HostEvidence.Host;
import dev.verdigris.healthprotocol.HostEvidence.Row;
import dev.verdigris.healthprotocol.HostEvidence.Support;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import java.util.LinkedHashMap;
import java.util.Map;

/// The pure function from the evidence on an owner to its status. `docs/design/health.md` shows it as
/// tables, which a test compares with this class for every input.
final class VerdictPolicy {
  private VerdictPolicy() {}

  static OwnerStatus judge(HostEvidence evidence) {
    Host host = evidence.host();
    var exceptions = new LinkedHashMap<String, Verdict>();
    for (var row : evidence.rows().entrySet()) {
      Verdict verdict = verdictOn(host, row.getValue());
      if (verdict != defaultVerdict(host)) {
        exceptions.put(row.getKey(), verdict);
      }
    }
    return judgeOwner(evidence, exceptions);
  }

  /// Returns whether an instance is in the answers, provided that this node can connect to it.
  static boolean isUsableIfReachable(Host host, Row row) {
    return isUsable(judgeHealth(host, row));
  }

  private static Verdict verdictOn(Host host, Row row) {
    Verdict health = judgeHealth(host, row);
    return isUsable(health) ? judgeReachability(host, row, health) : health;
  }

  /// Step 1: does the instance work?
  private static Verdict judgeHealth(Host host, Row row) {
    if (row.failsRemoteProbes()) {
      return Verdict.UNREACHABLE;
    }
    return switch (row.support()) {
      case UNAFFECTED -> defaultVerdict(host);
      case KEPT -> host.isDown() ? Verdict.UNSUPERVISED : Verdict.SUPERVISED;
      case REFUTED -> Verdict.DROPPED;
      case UNCONFIRMED, CONFIRMED_TOO_LATE -> {
        if (host.isCutOff()) {
          yield host.doPeersProbe() ? Verdict.LAST_KNOWN : Verdict.UNSUPERVISED;
        }
        boolean mayReturn = host.mayRecover() || row.support() == Support.CONFIRMED_TOO_LATE;
        yield row.wasLastKnown() && mayReturn ? Verdict.LAST_KNOWN : Verdict.DROPPED;
      }
    };
  }

  /// Step 2: can this node reach it?
  private static Verdict judgeReachability(Host host, Row row, Verdict health) {
    if (host.failsSweep() && host.isCutOff() && host.doPeersProbe()) {
      return Verdict.LAST_KNOWN;
    }
    if (row.failsLocalTests() || (host.failsSweep() && !host.isCutOff())) {
      return row.wasLastKnown() && host.mayRecover()
          ? Verdict.LAST_KNOWN
          : Verdict.UNREACHABLE_FROM_HERE;
    }
    return health;
  }

  /// Step 3: what is the state of the owner itself?
  private static OwnerStatus judgeOwner(HostEvidence evidence, Map<String, Verdict> exceptions) {
    Host host = evidence.host();
    if (exceptions.containsValue(Verdict.LAST_KNOWN) || (host.isDown() && host.isCutOff())) {
      if (!host.isDown()) {
        // An unreachable owner's status drops the instances that it does not list.
        evidence.instances().forEach(id -> exceptions.putIfAbsent(id, Verdict.SUPERVISED));
      }
      return new OwnerStatus(NodeLiveness.UNREACHABLE, exceptions);
    }
    return host.isDown()
        ? OwnerStatus.down(exceptions)
        : new OwnerStatus(NodeLiveness.ALIVE, exceptions);
  }

  private static Verdict defaultVerdict(Host host) {
    return host.isDown() ? Verdict.DROPPED : Verdict.SUPERVISED;
  }

  private static boolean isUsable(Verdict verdict) {
    return verdict == Verdict.SUPERVISED || verdict == Verdict.UNSUPERVISED;
  }
}
