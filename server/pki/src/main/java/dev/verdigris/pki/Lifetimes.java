package dev.verdigris.pki;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/// Decides how long certificates and revocations last. See `docs/design/security.md`.
///
/// A host that joins with an unlimited token is *unattended*, and gets short-lived certificates so
/// that its revocation can be discarded soon. Its ID records that, because a node can alter its
/// entry but not its ID.
final class Lifetimes {
  /// The end of a revocation that only a CA rotation discards.
  static final Instant FOREVER = Instant.MAX;

  private static final Duration UNATTENDED = Duration.ofDays(7);
  private static final String UNATTENDED_PREFIX = "u";
  static final Pattern NODE_ID = Pattern.compile(UNATTENDED_PREFIX + "?[0-9a-f]{16}");

  private Lifetimes() {}

  static String newNodeId(boolean isUnattended) {
    return (isUnattended ? UNATTENDED_PREFIX : "") + Digests.random(8);
  }

  static boolean isUnattended(String nodeId) {
    return nodeId.startsWith(UNATTENDED_PREFIX);
  }

  static Duration ofCertificate(String nodeId, Duration configured) {
    return isUnattended(nodeId) ? Collections.min(List.of(configured, UNATTENDED)) : configured;
  }

  /// Returns when a node's revocation may be discarded: one lifetime after its last certificate
  /// expires, because a signer that has not received the revocation can still renew that.
  static Instant revocationEnd(Ledger.Entry node, Duration configured, Instant now) {
    if (node.signer() != null) {
      return FOREVER; // its intermediate lasts as long as the root
    } else if (isUnattended(node.id())) {
      return nextMidnight(now.plus(UNATTENDED.multipliedBy(2)));
    } else if (node.actor().isEmpty()
        || node.expires().isAfter(now.plus(Enrollment.AUTHORITY_LIFETIME))) {
      return FOREVER; // a signer that has not reported yet, or an entry that no signer has issued
    }
    Duration longest =
        Collections.max(
            List.of(
                configured, PkiConfig.CERTIFICATE_LIFETIME, Duration.between(now, node.expires())));
    return nextMidnight(now.plus(longest.multipliedBy(2)));
  }

  static Instant revocationEnd(Ledger.Token token) {
    return nextMidnight(token.expires().plus(UNATTENDED));
  }

  /// Nodes check all connections whenever the revocations change, so they discard a day's at once.
  private static Instant nextMidnight(Instant time) {
    return time.truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(1));
  }
}
