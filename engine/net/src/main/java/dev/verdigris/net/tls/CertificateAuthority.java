package dev.verdigris.net.tls;

import dev.verdigris.net.tls.TlsException.Code;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.SignatureException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CRLHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// A certificate authority (CA) for one cluster, with an ECDSA P-384 key and SHA-384 signatures.
///
/// Anyone with its key can join the cluster, so store the key on one host only.
public final class CertificateAuthority {
  /// How long the CA's own certificate is valid.
  public static final Duration AUTHORITY_LIFETIME = Duration.ofDays(5 * 365);

  /// How long an issued certificate is valid. It never outlives the CA's certificate.
  public static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(365);

  /// Certificates are backdated by this much, for nodes whose clock is behind.
  public static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

  /// The common name of a self-signed CA, unless another is specified.
  public static final String ROOT_NAME = "Verdigris Root CA";

  private static final int CURVE_BITS = 384;
  private static final String CURVE = "secp" + CURVE_BITS + "r1";

  /// The curve of server and client certificates. It is the only one that Envoy accepts by default.
  private static final String LEAF_CURVE = "secp256r1";

  private static final String SIGNATURE = "SHA384withECDSA";
  private static final int SERIAL_BITS = 159; // RFC 5280 4.1.2.2: at most 20 octets, positive

  private final Credentials credentials;
  private final Duration lifetime;

  private CertificateAuthority(Credentials credentials, Duration lifetime) {
    this.credentials = credentials;
    this.lifetime = lifetime;
  }

  /// Returns the same CA, issuing certificates that are valid for `lifetime` instead of
  /// [#CERTIFICATE_LIFETIME].
  public CertificateAuthority issuingFor(Duration lifetime) {
    return new CertificateAuthority(credentials, lifetime);
  }

  /// Creates a self-signed CA that is valid from `now`.
  public static CertificateAuthority create(Instant now) {
    return create(now, AUTHORITY_LIFETIME);
  }

  /// Creates a self-signed CA that is valid from `now` for `validity`.
  public static CertificateAuthority create(Instant now, Duration validity) {
    return create(ROOT_NAME, now.minus(CLOCK_SKEW), now.plus(validity));
  }

  /// Creates a self-signed CA with the common name `name`.
  public static CertificateAuthority create(String name, Instant from, Instant until) {
    return create(name, newKeys(), from, until);
  }

  /// Returns a private key together with its public key, or empty if it is not on the CAs' curve.
  public static Optional<KeyPair> keysOf(PrivateKey key) {
    if (!(key instanceof ECPrivateKey own)
        || own.getParams().getOrder().bitLength() != CURVE_BITS) {
      return Optional.empty();
    }
    ECPoint point = EllipticCurves.publicPointOf(own).orElse(null);
    if (point == null) {
      return Optional.empty();
    }
    try {
      var spec = new ECPublicKeySpec(point, own.getParams());
      return Optional.of(new KeyPair(KeyFactory.getInstance("EC").generatePublic(spec), key));
    } catch (GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  /// Creates a self-signed CA that has the given keys.
  public static CertificateAuthority create(
      String name, KeyPair keys, Instant from, Instant until) {
    X500Name subject = commonName(name);
    var builder =
        new JcaX509v3CertificateBuilder(
            subject, newSerial(), Date.from(from), Date.from(until), subject, keys.getPublic());
    X509Certificate certificate =
        signAuthority(builder, keys.getPublic(), new BasicConstraints(true), keys);
    return of(new Credentials(keys.getPrivate(), List.of(certificate)));
  }

  /// @param credentials the key and the certificate of a root or an intermediate CA
  public static CertificateAuthority of(Credentials credentials) {
    return new CertificateAuthority(credentials, CERTIFICATE_LIFETIME);
  }

  /// Certifies the key of another CA.
  ///
  /// @param maySignAuthorities whether that CA may certify further CAs
  public X509Certificate certifyAuthority(
      String name, PublicKey key, boolean maySignAuthorities, Instant from, Instant until) {
    X509Certificate own = credentials.certificate();
    return signAuthority(
        new JcaX509v3CertificateBuilder(
            own, newSerial(), Date.from(from), Date.from(until), commonName(name), key),
        key,
        maySignAuthorities ? new BasicConstraints(true) : new BasicConstraints(0),
        new KeyPair(own.getPublicKey(), credentials.key()));
  }

  private static X509Certificate signAuthority(
      X509v3CertificateBuilder builder, PublicKey key, BasicConstraints depth, KeyPair issuer) {
    try {
      builder.addExtension(Extension.basicConstraints, true, depth);
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      builder.addExtension(Extension.subjectKeyIdentifier, false, keyIdentifier(key));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new AuthorityKeyIdentifier(keyIdentifier(issuer.getPublic()).getKeyIdentifier()));
    } catch (CertIOException e) {
      throw new IllegalStateException("cannot encode the certificate extensions", e);
    }
    return sign(builder, issuer.getPrivate());
  }

  /// Creates a self-signed certificate, for nodes that do not verify certificates.
  static Credentials selfSigned(Instant now) {
    KeyPair keys = newEphemeralKeys();
    X500Name name = commonName("Verdigris");
    var builder =
        new JcaX509v3CertificateBuilder(
            name,
            newSerial(),
            Date.from(now.minus(CLOCK_SKEW)),
            Date.from(now.plus(AUTHORITY_LIFETIME)),
            name,
            keys.getPublic());
    return new Credentials(keys.getPrivate(), List.of(sign(builder, keys.getPrivate())));
  }

  /// Reads a CA that Verdigris or another tool created.
  ///
  /// @throws TlsException if the files are unreadable or do not match, or if the certificate is not
  ///     a CA certificate
  public static CertificateAuthority load(Path certificateFile, Path keyFile) throws TlsException {
    var credentials = Credentials.load(certificateFile, keyFile);
    if (credentials.certificate().getBasicConstraints() < 0) {
      throw new TlsException(
          Code.NOT_AN_AUTHORITY,
          "the certificate in " + certificateFile + " is not a CA certificate");
    }
    return of(credentials);
  }

  /// Returns the CA's own key and certificate.
  public Credentials credentials() {
    return credentials;
  }

  /// Issues a server certificate for a node with the given `addresses` and `dnsNames`.
  ///
  /// Peers verify the address that they dial, so `addresses` must contain every advertised address
  /// of the node. At least one address or name is required.
  public Credentials issueServer(List<InetAddress> addresses, List<String> dnsNames, Instant now) {
    if (addresses.isEmpty() && dnsNames.isEmpty()) {
      throw new IllegalArgumentException("a server certificate needs an address or a name");
    }
    return issue(
        commonName("Verdigris node"),
        KeyPurposeId.id_kp_serverAuth,
        alternativeNames(addresses, dnsNames),
        now);
  }

  /// Certifies a node's public key for both ends of a connection.
  public X509Certificate certifyNode(
      NodeSubject subject, CertificateNames names, PublicKey key, Instant now) {
    return certify(
        subject.toX500Name(),
        key,
        new ExtendedKeyUsage(
            new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}),
        alternativeNames(names.addresses(), names.dnsNames()),
        now);
  }

  /// Issues a server certificate that clients recognize by its common name, not by an address.
  public Credentials issueService(String name, Instant now) {
    return issue(commonName(name), KeyPurposeId.id_kp_serverAuth, null, now);
  }

  /// Creates a CRL that revokes every certificate of a node, and never needs renewal.
  ///
  /// @param id see [NodeSubject#id]
  /// @param serial the node's latest certificate, for programs that know only serial numbers; null
  ///     if it is unknown
  /// @param until when the list may be discarded, which is stored as its `nextUpdate`
  public X509CRL revokeNode(String id, @Nullable BigInteger serial, Instant now, Instant until) {
    X509Certificate authority = credentials.certificate();
    var builder =
        new X509v2CRLBuilder(
            X500Name.getInstance(authority.getSubjectX500Principal().getEncoded()), Date.from(now));
    Instant authorityEnd = authority.getNotAfter().toInstant();
    builder.setNextUpdate(Date.from(until.isBefore(authorityEnd) ? until : authorityEnd));
    if (serial != null) {
      builder.addCRLEntry(serial, Date.from(now), CRLReason.unspecified);
    }
    try {
      builder.addExtension(NodeSubject.REVOKED_NODE, false, new DERUTF8String(id));
      return sign(builder, null, now);
    } catch (CertIOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a revocation list", e);
    }
  }

  private static GeneralNames alternativeNames(List<InetAddress> addresses, List<String> dnsNames) {
    var names = new ArrayList<GeneralName>();
    for (InetAddress address : addresses) {
      names.add(new GeneralName(GeneralName.iPAddress, withoutScope(address)));
    }
    for (String name : dnsNames) {
      names.add(new GeneralName(GeneralName.dNSName, name));
    }
    return new GeneralNames(names.toArray(new GeneralName[0]));
  }

  /// Issues the certificate that a node presents on outbound connections.
  public Credentials issueClient(Instant now) {
    return issueClient("Verdigris client", now);
  }

  /// Issues a client certificate for the user `name`.
  public Credentials issueClient(String name, Instant now) {
    return issue(commonName(name), KeyPurposeId.id_kp_clientAuth, null, now);
  }

  /// Issues a certificate with a new key, for the same purpose and names as an existing one.
  public Credentials renew(X509Certificate previous, Instant now) throws TlsException {
    try {
      List<String> purposes = previous.getExtendedKeyUsage();
      if (purposes != null
          && purposes.contains(KeyPurposeId.id_kp_clientAuth.getId())
          && !purposes.contains(KeyPurposeId.id_kp_serverAuth.getId())) {
        return issue(
            X500Name.getInstance(previous.getSubjectX500Principal().getEncoded()),
            KeyPurposeId.id_kp_clientAuth,
            null,
            now);
      }
    } catch (CertificateParsingException e) {
      throw new TlsException(Code.FORMAT, "cannot read the certificate's extended key usage: " + e);
    }
    CertificateNames names = CertificateNames.of(previous);
    return issueServer(names.addresses(), names.dnsNames(), now);
  }

  /// Creates the certificate revocation list (CRL) of this CA.
  ///
  /// @param previous the previous CRL, whose entries are kept; null if there is none
  /// @param revoked the certificates to add, each issued by this CA
  /// @param now the time of revocation
  /// @throws TlsException if another CA signed `previous` or one of `revoked`
  public X509CRL revoke(@Nullable X509CRL previous, List<X509Certificate> revoked, Instant now)
      throws TlsException {
    X509Certificate authority = credentials.certificate();
    var builder =
        new X509v2CRLBuilder(
            X500Name.getInstance(authority.getSubjectX500Principal().getEncoded()), Date.from(now));
    builder.setNextUpdate(Date.from(now.plus(lifetime)));
    try {
      if (previous != null) {
        previous.verify(authority.getPublicKey());
        builder.addCRL(new JcaX509CRLHolder(previous));
      }
      for (X509Certificate each : revoked) {
        each.verify(authority.getPublicKey());
        if (previous == null || previous.getRevokedCertificate(each) == null) {
          builder.addCRLEntry(each.getSerialNumber(), Date.from(now), CRLReason.unspecified);
        }
      }
      return sign(builder, previous, now);
    } catch (SignatureException | InvalidKeyException foreign) {
      throw new TlsException(
          Code.MISMATCH,
          "the certificate to revoke, or the existing revocation list, was not signed by the CA "
              + authority.getSubjectX500Principal(),
          foreign);
    } catch (CertIOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a revocation list", e);
    }
  }

  /// Adds the extensions that RFC 5280 section 5.2 requires. The number is the time in milliseconds,
  /// so that it increases without a stored counter, and always exceeds that of `previous`.
  private X509CRL sign(X509v2CRLBuilder builder, @Nullable X509CRL previous, Instant now)
      throws CertIOException, GeneralSecurityException {
    BigInteger number = BigInteger.valueOf(now.toEpochMilli());
    byte[] last = previous == null ? null : previous.getExtensionValue(Extension.cRLNumber.getId());
    if (last != null) {
      byte[] inner = ASN1OctetString.getInstance(last).getOctets();
      number = number.max(CRLNumber.getInstance(inner).getCRLNumber().add(BigInteger.ONE));
    }
    builder.addExtension(Extension.cRLNumber, false, new CRLNumber(number));
    builder.addExtension(
        Extension.authorityKeyIdentifier,
        false,
        new AuthorityKeyIdentifier(identifierOf(credentials.certificate())));
    return new JcaX509CRLConverter().getCRL(builder.build(signer(credentials.key())));
  }

  private Credentials issue(
      X500Name subject,
      KeyPurposeId purpose,
      @Nullable GeneralNames alternativeNames,
      Instant now) {
    KeyPair keys = newLeafKeys();
    X509Certificate certificate =
        certify(subject, keys.getPublic(), new ExtendedKeyUsage(purpose), alternativeNames, now);
    return new Credentials(keys.getPrivate(), List.of(certificate));
  }

  private X509Certificate certify(
      X500Name subject,
      PublicKey key,
      ExtendedKeyUsage usage,
      @Nullable GeneralNames alternativeNames,
      Instant now) {
    X509Certificate authority = credentials.certificate();
    var end = now.plus(lifetime);
    var authorityEnd = authority.getNotAfter().toInstant();
    var builder =
        new JcaX509v3CertificateBuilder(
            X500Name.getInstance(authority.getSubjectX500Principal().getEncoded()),
            newSerial(),
            Date.from(now.minus(CLOCK_SKEW)),
            Date.from(end.isBefore(authorityEnd) ? end : authorityEnd),
            subject,
            key);
    try {
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(Extension.extendedKeyUsage, false, usage);
      builder.addExtension(Extension.subjectKeyIdentifier, false, keyIdentifier(key));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new AuthorityKeyIdentifier(identifierOf(authority)));
      if (alternativeNames != null) {
        builder.addExtension(Extension.subjectAlternativeName, false, alternativeNames);
      }
    } catch (CertIOException e) {
      throw new IllegalStateException("cannot encode the certificate extensions", e);
    }
    return sign(builder, credentials.key());
  }

  /// Returns the key identifier in the CA's certificate, which another tool may have computed
  /// differently.
  private static byte[] identifierOf(X509Certificate authority) {
    byte[] stated = authority.getExtensionValue(Extension.subjectKeyIdentifier.getId());
    if (stated == null) {
      return keyIdentifier(authority.getPublicKey()).getKeyIdentifier();
    }
    byte[] inner = ASN1OctetString.getInstance(stated).getOctets();
    return SubjectKeyIdentifier.getInstance(inner).getKeyIdentifier();
  }

  private static SubjectKeyIdentifier keyIdentifier(PublicKey key) {
    try {
      return new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key) {
    try {
      return new JcaX509CertificateConverter().getCertificate(builder.build(signer(key)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot parse the newly signed certificate", e);
    }
  }

  /// An externally created CA may have another key type, so the algorithm depends on the key.
  private static ContentSigner signer(PrivateKey key) {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA384withRSA";
          case "EC" -> SIGNATURE;
          default -> "Ed25519"; // the only other key type that can be loaded
        };
    try {
      return new JcaContentSignerBuilder(algorithm).build(key);
    } catch (OperatorCreationException e) {
      throw new IllegalStateException("cannot sign with the CA's key", e);
    }
  }

  /// Generates a key pair for a node, a server or a client.
  public static KeyPair newLeafKeys() {
    return newKeys(LEAF_CURVE);
  }

  /// Generates a key pair for a CA.
  public static KeyPair newKeys() {
    return newKeys(CURVE);
  }

  private static KeyPair newKeys(String curve) {
    try {
      var generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec(curve), new SecureRandom());
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + curve, e);
    }
  }

  /// Every pair of nodes completes two handshakes, and P-384 would account for half of their CPU
  /// time. P-256 is as fast as Ed25519 there, but takes the JDK longer to initialize.
  private static KeyPair newEphemeralKeys() {
    try {
      return KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has Ed25519", e);
    }
  }

  private static BigInteger newSerial() {
    return new BigInteger(SERIAL_BITS - 1, new SecureRandom()).setBit(SERIAL_BITS - 1);
  }

  private static X500Name commonName(String name) {
    return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, name).build();
  }

  private static String withoutScope(InetAddress address) {
    String text = address.getHostAddress();
    int scope = text.indexOf('%');
    return scope < 0 ? text : text.substring(0, scope);
  }
}
