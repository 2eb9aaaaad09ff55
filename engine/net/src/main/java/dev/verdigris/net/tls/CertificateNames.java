package dev.verdigris.net.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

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

  /// Returns why these names do not identify the host at `address`, or empty if they do. A DNS name
  /// identifies the addresses that it resolves to, and a wildcard identifies none. May block for
  /// DNS queries.
  public Optional<String> mismatch(InetAddress address) {
    if (addresses.contains(address)
        || dnsNames.stream().anyMatch(name -> resolvesTo(name, address))) {
      return Optional.empty();
    }
    String listed =
        addresses.isEmpty()
            ? "no IP address"
            : addresses.stream().map(IpText::of).collect(Collectors.joining(", ", "only ", ""));
    return Optional.of(
        "the certificate contains "
            + listed
            + (dnsNames.isEmpty()
                ? ""
                : ", and none of its DNS names "
                    + dnsNames
                    + " resolves to "
                    + IpText.of(address)));
  }

  private static boolean resolvesTo(String name, InetAddress address) {
    try {
      return !name.startsWith("*") && List.of(InetAddress.getAllByName(name)).contains(address);
    } catch (UnknownHostException _) {
      return false;
    }
  }

  private static List<String> namesOfKind(Collection<List<?>> names, Integer kind) {
    return names.stream()
        .filter(name -> kind.equals(name.get(0)))
        .map(name -> (String) name.get(1))
        .toList();
  }
}
