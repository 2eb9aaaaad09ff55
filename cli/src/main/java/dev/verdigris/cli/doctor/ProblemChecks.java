package dev.verdigris.cli.doctor;

import dev.verdigris.admin.ProblemReply;
import dev.verdigris.node.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Turns the problems that a node reports about itself into findings.
final class ProblemChecks {
  private ProblemChecks() {}

  static List<Finding> examine(List<ProblemReply> problems) {
    var findings = new ArrayList<Finding>();
    for (ProblemReply problem : problems) {
      String text = problem.message() + " (" + problem.code() + ")";
      Stream.of(ProblemCode.values())
          .filter(code -> code.code().equals(problem.code()))
          .findFirst()
          .map(code -> findings(code, text))
          .orElse(List.of(Finding.fault(text, "see docs/operations/monitoring.md")))
          .forEach(findings::add);
    }
    return findings;
  }

  /// Leaves out the problems that a check of the host's files has already found.
  static List<ProblemReply> notAmong(List<Finding> findings, List<ProblemReply> problems) {
    List<String> found = findings.stream().map(Finding::problem).toList();
    return problems.stream().filter(each -> !found.contains(each.message())).toList();
  }

  /// Returns whether the other admin requests could hang or fail because of one of these problems.
  static boolean preventsOtherChecks(List<ProblemReply> problems) {
    List<String> codes =
        List.of(
            ProblemCode.CORRUPT_DATABASE.code(),
            ProblemCode.WRITER_STALLED.code(),
            ProblemCode.EVENT_LOOP_STALLED.code());
    return problems.stream().anyMatch(problem -> codes.contains(problem.code()));
  }

  static boolean has(List<ProblemReply> problems, ProblemCode code) {
    return problems.stream().anyMatch(problem -> problem.code().equals(code.code()));
  }

  private static List<Finding> findings(ProblemCode code, String text) {
    return switch (code) {
      case CORRUPT_DATABASE ->
          fault(
              text,
              "check the disk, then stop the node, move its database away and start it again so"
                  + " that it syncs from its peers, or restore a backup"
                  + " (docs/operations/recovery.md)");
      case DIVERGENCE ->
          fault(
              text,
              "run `verdigris cluster verify` to list the rows, and add --repair to repair them");
      case WRITER_STALLED ->
          fault(
              text,
              "if a statement is named, see `verdigris statements list`, stop it with `verdigris"
                  + " statements cancel ID` and set limits.write_timeout_secs; wait for a running"
                  + " migration or vacuum; otherwise check the disk's latency, and restart the"
                  + " node");
      case EVENT_LOOP_STALLED ->
          fault(
              text, "run `verdigris doctor --bundle FILE` for a bug report, and restart the node");
      case DUPLICATE_ACTOR ->
          fault(
              text,
              "wait for the automatic recovery; if it takes more than five minutes, check the log"
                  + " (docs/operations/recovery.md)");
      case NOT_CAUGHT_UP ->
          List.of(
              Finding.notice(
                  text,
                  "watch the progress with `verdigris sync lag`; if the node has no peers, check"
                      + " gossip.bootstrap"));
      case SCHEMA_MISMATCH ->
          fault(
              text,
              "remove the cause on this node, then run `verdigris reload` if the problem remains"
                  + " (docs/reference/schema.md)");
      case CERTIFICATE_EXPIRING -> fault(text, "replace it (docs/operations/certificates.md)");
      case NO_SIGNER ->
          fault(
              text,
              "start a signer and allow TCP to its gossip port; if all signers are lost, run"
                  + " `verdigris ca add-signer --ca-key FILE` on any node"
                  + " (docs/operations/certificates.md)");
      case OUTDATED_PEER -> fault(text, "see docs/operations/upgrade.md");
      case INBOUND_BLOCKED ->
          fault(
              text,
              "open that port in the firewalls between these hosts, or correct gossip.external_addr"
                  + " if peers must use another address");
      case UDP_BLOCKED ->
          fault(
              text,
              "allow UDP to the gossip port, and its responses, in the firewalls between these"
                  + " hosts; the nodes then return to UDP automatically");
      case DNS_RECURSOR_FAILING ->
          fault(text, "start that DNS server, or correct discovery.dns_recursors and reload");
      case ROW_TOO_LARGE -> fault(text, "see \"Large rows\" in docs/reference/http.md");
      case STALE -> fault(text, "if this lasts, check the log (docs/operations/tombstones.md)");
      case ISOLATED ->
          List.of(
              Finding.notice(
                  text,
                  "start the other nodes, or check gossip.bootstrap, the network and the"
                      + " certificates"));
      case DISK_FAILING, DISK_NEARLY_FULL, PARKED_VERSIONS, TEMPLATE_FAILING ->
          List.of(); // other checks give details
      default -> fault(text, "see the node's log and docs/operations/monitoring.md");
    };
  }

  private static List<Finding> fault(String problem, String fix) {
    return List.of(Finding.fault(problem, fix));
  }
}
