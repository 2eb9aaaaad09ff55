package dev.verdigris.net.tls;

import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.ASN1UTF8String;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;

/// The subject of a node's automatically renewed certificates.
///
/// @param name the node's name, stored as the common name
/// @param id a random string, stored as the UID. A node keeps it through renewals, and gets a new
///     one when it joins again
public record NodeSubject(String name, String id) {
  /// A non-critical CRL extension with the ID of a node, all of whose certificates are revoked. The
  /// OID is derived from a UUID (ITU-T X.667), and so needs no registration.
  static final ASN1ObjectIdentifier REVOKED_NODE =
      new ASN1ObjectIdentifier("2.25.43181753183055232205534409698587230445");

  /// Returns empty for a certificate whose subject lacks a common name or a UID.
  public static Optional<NodeSubject> of(X509Certificate certificate) {
    X500Name subject = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    return attribute(subject, BCStyle.CN)
        .flatMap(name -> attribute(subject, BCStyle.UID).map(id -> new NodeSubject(name, id)));
  }

  /// Returns the ID of the node that a list revokes, or empty if it revokes only serial numbers.
  public static Optional<String> idRevokedBy(X509CRL list) {
    return Optional.ofNullable(list.getExtensionValue(REVOKED_NODE.getId()))
        .map(wrapped -> ASN1OctetString.getInstance(wrapped).getOctets())
        .map(value -> ASN1UTF8String.getInstance(value).getString());
  }

  private static Optional<String> attribute(X500Name subject, ASN1ObjectIdentifier type) {
    RDN[] found = subject.getRDNs(type);
    return found.length == 1 && found[0].getFirst().getValue() instanceof ASN1String text
        ? Optional.of(text.getString())
        : Optional.empty();
  }

  X500Name toX500Name() {
    return new X500NameBuilder(BCStyle.INSTANCE)
        .addRDN(BCStyle.CN, new DERUTF8String(name))
        .addRDN(BCStyle.UID, new DERUTF8String(id))
        .build();
  }
}
