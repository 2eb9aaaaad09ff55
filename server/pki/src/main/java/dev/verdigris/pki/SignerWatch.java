package dev.verdigris.pki;

import dev.verdigris.component.Component;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reports that hosts cannot join or renew their certificates, long before one expires. Thread-safe.
final class SignerWatch {
  /// A shorter outage is not reported, because the only signer may be restarting.
  static final Duration GRACE_PERIOD = Duration.ofSeconds(20);

  private static final System.Logger LOG = Component.logger(SignerWatch.class);
  private static final int NAMES_MAX = 5;

  /// @param expires the time at which the first affected certificate expires
  /// @param holder the node of that certificate
  private record Outage(Instant since, String cause, String holder, Instant expires) {}

  private @Nullable Outage allDown; // guarded by this, like the following fields
  private @Nullable Outage failedRenewal;
  private boolean isLogged;

  /// Records whether any signer is up. May block for a DNS query.
  ///
  /// @param own this node's entry, which the records may lack
  void update(Roster roster, Ledger.Entry own, Instant now) {
    List<Ledger.Entry> others =
        roster.nodes().stream().filter(each -> !each.id().equals(own.id())).toList();
    List<Ledger.Entry> signers = others.stream().filter(each -> each.signer() != null).toList();
    if (own.signer() != null || signers.stream().anyMatch(roster::isUp)) {
      clearAllDown();
      return;
    }
    Ledger.Entry first = own;
    for (Ledger.Entry each : others) {
      if (roster.isReportedUp(each) && each.expires().isBefore(first.expires())) {
        first = each;
      }
    }
    List<String> names =
        signers.stream().map(each -> each.subject().name()).sorted().limit(NAMES_MAX).toList();
    recordAllDown(
        (names.isEmpty()
                ? "this node knows no signer"
                : "no signer is up (down: " + String.join(", ", names) + ")")
            + ", so no host can join and no certificate is renewed",
        first,
        now);
  }

  private synchronized void clearAllDown() {
    if (isLogged) {
      LOG.log(Level.INFO, "a signer is up again");
    }
    allDown = null;
    isLogged = false;
  }

  private synchronized void recordAllDown(String cause, Ledger.Entry first, Instant now) {
    Outage outage =
        new Outage(
            allDown == null ? now : allDown.since(),
            cause,
            first.subject().name(),
            first.expires());
    allDown = outage;
    if (!isLogged && hasLasted(outage, now)) {
      isLogged = true;
      LOG.log(
          Level.WARNING,
          "no signer is up, so no host can join and no certificate is renewed first_expiry={0}",
          outage.expires());
    }
  }

  synchronized boolean areAllDown() {
    return allDown != null;
  }

  /// Records a failure, which also occurs while signers are up, as when a firewall blocks TCP.
  synchronized void recordFailedRenewal(
      String name, Instant expires, @Nullable String reason, Instant now) {
    failedRenewal =
        new Outage(
            failedRenewal == null ? now : failedRenewal.since(),
            "no signer has renewed this node's certificate: " + reason,
            name,
            expires);
  }

  synchronized void clearFailedRenewal() {
    failedRenewal = null;
  }

  synchronized List<NodeProblem> problems(Instant now) {
    Outage outage = allDown != null && hasLasted(allDown, now) ? allDown : failedRenewal;
    if (outage == null || !hasLasted(outage, now)) {
      return List.of();
    }
    String message =
        "%s; the certificate of %s %s at %s"
            .formatted(
                outage.cause(),
                outage.holder(),
                now.isBefore(outage.expires())
                    ? "expires in " + describe(Duration.between(now, outage.expires())) + ","
                    : "expired",
                outage.expires().truncatedTo(ChronoUnit.SECONDS));
    return List.of(new NodeProblem(ProblemCode.NO_SIGNER, outage.since(), message));
  }

  /// The absolute value ends the grace period after the clock was set back.
  private static boolean hasLasted(Outage outage, Instant now) {
    return Duration.between(outage.since(), now).abs().compareTo(GRACE_PERIOD) >= 0;
  }

  private static String describe(Duration left) {
    return left.toDays() > 0
        ? left.toDays() + " d " + left.toHoursPart() + " h"
        : left.toHours() + " h " + left.toMinutesPart() + " min";
  }
}
