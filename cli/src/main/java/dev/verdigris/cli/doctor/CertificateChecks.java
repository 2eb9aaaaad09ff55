package dev.verdigris.cli.doctor;

import dev.verdigris.config.Config;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.config.Telemetry;
import dev.verdigris.discovery.consulapi.ConsulApiConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.xds.XdsConfig;
import dev.verdigris.http.component.ApiSettings;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.IpText;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.ListenerIdentity;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.Revocations.RevocationList;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.net.tls.ValidityWarning;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.pki.PkiConfig;
import dev.verdigris.pki.PkiFiles;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the TLS files that the configuration refers to.
public final class CertificateChecks {
  private static final String REPLACE_FILE =
      "generate a new certificate with `verdigris tls` and replace the file; a running node"
          + " reloads it automatically (docs/operations/certificates.md)";

  /// The remedies for a certificate that is not valid yet, expires soon, or has expired.
  private record Remedies(String early, String expiring, String expired) {}

  private static final Remedies MANUAL =
      new Remedies(
          "correct this host's clock, or wait until the certificate is valid",
          REPLACE_FILE,
          REPLACE_FILE);

  private static final Remedies MANAGED_NODE =
      new Remedies(
          "this host's clock is behind, or the signer's was ahead when it issued the certificate;"
              + " the running node replaces the certificate once its clock agrees with a signer's",
          "run `verdigris node renew`, which needs a signer to be running and reachable"
              + " (docs/operations/certificates.md)",
          "create a token on a signer, and run `verdigris join --force TOKEN` on this host"
              + " (docs/operations/certificates.md)");

  private final Instant now;
  private final @Nullable PkiFiles managedFiles;
  private final List<Finding> findings = new ArrayList<>();

  private CertificateChecks(Instant now, @Nullable PkiFiles managedFiles) {
    this.now = now;
    this.managedFiles = managedFiles;
  }

  public static List<Finding> examine(Config config, Instant now) {
    var certificates = new CertificateChecks(now, config.get(PkiConfig.class).files());
    TlsFiles gossip = config.gossip().tls();
    if (gossip != null) {
      certificates.checkGossip(gossip, HostChecks.advertised(config).getAddress());
    }
    for (PostgresConfig.Listener listener : config.get(PostgresConfig.class).listeners()) {
      PostgresConfig.Tls tls = listener.tls();
      if (tls != null) {
        certificates.checkListener("api.pg.tls", tls.own(), tls.caFile(), tls.crlFiles());
      }
    }
    XdsConfig.Tls xds = config.get(DiscoveryConfig.class).frontEnd(XdsConfig.class).tls();
    if (xds != null) {
      certificates.checkListener("discovery.xds_tls", xds.own(), xds.caFile(), xds.crlFiles());
    }
    ConsulApiConfig.Tls consul =
        config.get(DiscoveryConfig.class).frontEnd(ConsulApiConfig.class).tls();
    if (consul != null) {
      certificates.checkListener(consul.section(), consul.files(), consul.clientCa(), List.of());
    }
    KeyFiles api = config.get(ApiSettings.class).tls();
    if (api != null) {
      certificates.checkListener("api.tls", api, null, List.of());
    }
    KeyFiles metrics = config.get(Telemetry.class).prometheusTls();
    if (metrics != null) {
      certificates.checkListener("telemetry.prometheus.tls", metrics, null, List.of());
    }
    return certificates.findings;
  }

  private void checkGossip(TlsFiles files, InetAddress advertised) {
    try {
      TlsIdentity identity = TlsIdentity.load(files);
      checkValidity("gossip.tls", identity.certificates(), files.server());
      checkRevocationLists(identity.revocations());
      for (String objection :
          CertificateValidator.problemsWithOwnCertificates(identity, advertised)) {
        findings.add(
            Finding.fault(
                "peers will reject " + objection,
                remediesFor(files.server()).equals(MANAGED_NODE)
                    ? MANAGED_NODE.expired()
                    : "generate a certificate for this address: `verdigris tls server generate "
                        + IpText.of(advertised)
                        + "`"));
      }
    } catch (TlsException | IllegalArgumentException problem) {
      reportUnusable("gossip.tls", problem);
    }
  }

  private void checkListener(
      String section, KeyFiles own, @Nullable Path caFile, List<Path> crlFiles) {
    try {
      var identity = ListenerIdentity.load(own, caFile, crlFiles);
      checkValidity(section, identity.certificates(), own);
      checkRevocationLists(identity.revocations());
    } catch (TlsException problem) {
      reportUnusable(section, problem);
    }
  }

  private void reportUnusable(String section, Exception problem) {
    findings.add(
        Finding.fault(
            section + ": " + FailureReason.of(problem),
            "fix the reported problem, or generate new certificates with `verdigris tls`; a running"
                + " node reloads them automatically"));
  }

  private void checkRevocationLists(Revocations revocations) {
    for (RevocationList list : revocations.lists()) {
      if (list.isExpired(now)) {
        findings.add(
            Finding.fault(
                "the revocation list in "
                    + list.file()
                    + " was due for renewal at "
                    + list.nextUpdate()
                    + ", so certificates revoked since it was issued are still accepted",
                "replace it with the CA's latest list; a running node reloads it automatically"
                    + " (docs/operations/certificates.md)"));
      }
    }
  }

  private Remedies remediesFor(KeyFiles files) {
    return managedFiles != null && managedFiles.node().equals(files.certificate())
        ? MANAGED_NODE
        : MANUAL;
  }

  /// @param certificates starts with the one in `own`
  private void checkValidity(String section, List<X509Certificate> certificates, KeyFiles own) {
    for (ValidityWarning each : ValidityWarning.find(section, certificates, now)) {
      Remedies remedies =
          each.certificate().equals(certificates.getFirst()) ? remediesFor(own) : MANUAL;
      Finding finding =
          switch (each.kind()) {
            case NOT_YET_VALID -> Finding.fault(each.message(), remedies.early());
            case EXPIRING -> Finding.notice(each.message(), remedies.expiring());
            case EXPIRED -> Finding.fault(each.message(), remedies.expired());
          };
      boolean isInvalidNode =
          remedies.equals(MANAGED_NODE) && finding.level() == Finding.Level.FAULT;
      findings.add(isInvalidNode ? finding.explaining(ProblemCode.CERTIFICATE_INVALID) : finding);
    }
  }
}
