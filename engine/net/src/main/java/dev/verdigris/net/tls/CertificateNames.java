package dev.verdigris.net.tls;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/// The subject alternative names of a certificate (RFC 5280 section 4.2.1.6).
public record CertificateNames(List<InetAddress> addresses, List<String> dnsNames) {
  private static final Integer DNS = 2;
  private static final Integer IP = 7;

  public CertificateNames {
    addresses = List.copyOf(addresses);
    dnsNames = List.copyOf(dnsNames);
  }

  /// Returns no names if they cannot be parsed.
  public static CertificateNames of(X509Certificate certificate) {
    try {
      Collection<List<?>> names =
          Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
      return new CertificateNames(
          namesOfKind(names, IP).stream().map(InetAddress::ofLiteral).toList(),
          namesOfKind(names, DNS));
    } catch (CertificateParsingException _) {
      return new CertificateNames(List.of(), List.of());
    }
  }

  private static List<String> namesOfKind(Collection<List<?>> names, Integer kind) {
    return names.stream()
        .filter(name -> kind.equals(name.get(0)))
        .map(name -> (String) name.get(1))
        .toList();
  }
}
