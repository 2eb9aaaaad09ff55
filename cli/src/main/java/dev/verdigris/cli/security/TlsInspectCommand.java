package dev.verdigris.cli.security;

import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.IpText;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.Revocations.RevocationList;
import dev.verdigris.net.tls.TlsException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/// Prints the contents of certificates, revocation lists and keys.
@Command(
    name = "inspect",
    description =
        "Show the subject, issuer and validity of certificates, a summary of revocation lists, and"
            + " whether keys are encrypted.")
final class TlsInspectCommand extends CliCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description = "Certificates, revocation lists or keys in PEM or DER format.")
  private List<Path> files = List.of();

  TlsInspectCommand() {}

  @Override
  public Integer call() throws TlsException {
    PrintWriter out = out();
    for (Path file : files) {
      print(file, out);
    }
    out.flush();
    return ExitCode.OK;
  }

  private static void print(Path file, PrintWriter out) throws TlsException {
    switch (CertificateFiles.contentOf(file)) {
      case CERTIFICATES -> {
        for (X509Certificate certificate : CertificateFiles.readCertificates(file)) {
          print(file, certificate, out);
        }
      }
      case REVOCATIONS -> Revocations.load(List.of(file)).lists().forEach(list -> print(list, out));
      case KEY ->
          out.print(
              file
                  + "\n  private key: "
                  + (CertificateFiles.isKeyEncrypted(file)
                      ? "encrypted; set key_password-file to a file that contains the password"
                      : "not encrypted")
                  + "\n");
    }
  }

  private static void print(RevocationList list, PrintWriter out) {
    Set<? extends X509CRLEntry> revoked = list.content().getRevokedCertificates();
    Instant renewal = list.nextUpdate();
    out.print(
        list.file()
            + "\n"
            + "  revoked by:  "
            + list.content().getIssuerX500Principal()
            + "\n"
            + "  revoked:     "
            + (revoked == null ? 0 : revoked.size())
            + "\n"
            + "  issued at:   "
            + list.content().getThisUpdate().toInstant()
            + "\n"
            + "  next update: "
            + (renewal == null ? "not specified" : renewal + remaining(renewal))
            + "\n");
  }

  private static void print(Path file, X509Certificate certificate, PrintWriter out) {
    CertificateNames names = CertificateNames.of(certificate);
    String allNames =
        Stream.concat(names.addresses().stream().map(IpText::of), names.dnsNames().stream())
            .collect(Collectors.joining(", "));
    boolean isAuthority = certificate.getBasicConstraints() >= 0;
    out.print(
        file
            + "\n"
            + "  subject:     "
            + certificate.getSubjectX500Principal()
            + "\n"
            + "  names:       "
            + (allNames.isEmpty() ? "none" : allNames)
            + "\n"
            + "  signed by:   "
            + certificate.getIssuerX500Principal()
            + "\n"
            + "  authority:   "
            + (isAuthority ? "yes" : "no")
            + "\n"
            + "  valid from:  "
            + certificate.getNotBefore().toInstant()
            + "\n"
            + "  valid until: "
            + certificate.getNotAfter().toInstant()
            + remaining(certificate.getNotAfter().toInstant())
            + "\n");
  }

  private static String remaining(Instant end) {
    Duration remaining = Duration.between(Instant.now(), end);
    return remaining.isNegative() ? " (expired)" : " (" + remaining.toDays() + " days left)";
  }
}
