package dev.verdigris.cli.doctor;

import dev.verdigris.config.Config;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.Revocations.RevocationList;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.net.tls.TlsIdentity;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// What the files show that the configuration names for TLS.
public final class Certificates {
  private static final Duration LEFT_MIN = Duration.ofDays(30);

  private final Instant now;
  private final List<Finding> findings = new ArrayList<>();

  private Certificates(Instant now) {
    this.now = now;
  }

  public static List<Finding> examine(Config config, Instant now) {
    var certificates = new Certificates(now);
    TlsFiles gossip = config.gossip().tls();
    if (gossip != null) {
      certificates.gossip(gossip, Host.advertised(config).getAddress());
    }
    for (PostgresConfig.Listener listener : config.get(PostgresConfig.class).listeners()) {
      if (listener.tls() != null) {
        certificates.postgres(listener.tls());
      }
    }
    return certificates.findings;
  }

  private void gossip(TlsFiles files, InetAddress dialled) {
    try {
      TlsIdentity identity = TlsIdentity.load(files);
      identity.certificates().forEach(each -> validity(each, "gossip.tls"));
      lists(identity.revocations());
      for (String objection : CertificateValidator.ofPeers(identity, dialled)) {
        findings.add(
            Finding.fault(
                "peers will refuse " + objection,
                "make a certificate"
                    + " that names this address: `verdigris tls server generate "
                    + dialled.getHostAddress()
                    + "`"));
      }
    } catch (TlsException | IllegalArgumentException problem) {
      unusable("gossip.tls", problem);
    }
  }

  private void postgres(PostgresConfig.Tls files) {
    try {
      validity(Credentials.load(files.own()).certificate(), "api.pg.tls");
      var revocations = Revocations.load(files.crlFiles());
      if (files.caFile() != null) {
        revocations.authorities(files.caFile()).forEach(each -> validity(each, "api.pg.tls"));
      }
      lists(revocations);
    } catch (TlsException problem) {
      unusable("api.pg.tls", problem);
    }
  }

  private void unusable(String section, Exception problem) {
    findings.add(
        Finding.fault(
            section + ": " + problem.getMessage(),
            "put right what it names, or make certificates anew with `verdigris tls`; a running"
                + " node takes them up"));
  }

  private void lists(Revocations revocations) {
    for (RevocationList list : revocations.lists()) {
      if (list.isLate(now)) {
        findings.add(
            Finding.fault(
                "the revocation list in "
                    + list.file()
                    + " was to be"
                    + " renewed until "
                    + list.renewal()
                    + ": whoever was revoked since is let"
                    + " in",
                "put the authority's latest list in its place: a running node"
                    + " takes it up (docs/operations.md)"));
      }
    }
  }

  private void validity(X509Certificate certificate, String section) {
    String whose =
        "the certificate of " + section + " for " + certificate.getSubjectX500Principal().getName();
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    String renew =
        "make a new one with `verdigris tls` and put it in its place: a running node"
            + " takes it up (docs/operations.md)";
    if (from.isAfter(now)) {
      findings.add(
          Finding.fault(
              whose + " is valid only from " + from + " on",
              "set the clock of this host right, or wait"));
    } else if (until.isBefore(now)) {
      findings.add(
          Finding.fault(
              whose + " has expired at " + until + ": new connections are refused", renew));
    } else if (until.isBefore(now.plus(LEFT_MIN))) {
      findings.add(Finding.notice(whose + " expires at " + until, renew));
    }
  }
}
