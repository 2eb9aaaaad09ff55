package dev.verdigris.net.tls;

import dev.verdigris.io.AtomicFiles;
import dev.verdigris.io.AtomicFiles.Access;
import dev.verdigris.net.tls.TlsException.Code;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.jspecify.annotations.Nullable;

/// Reads and writes certificates and private keys.
///
/// A file may contain PEM or DER, regardless of its name. Keys are written as PKCS #8.
public final class CertificateFiles {
  /// A larger certificate or key file is rejected, because it must be the wrong file.
  static final int FILE_BYTES_MAX = 1 << 20;

  /// What to do if the file to write already exists.
  public enum Existing {
    /// Fail with [TlsException.Code#EXISTS] and change nothing.
    FAIL,
    /// Replace it atomically.
    REPLACE
  }

  /// The kind of the first object in a file.
  public enum Content {
    CERTIFICATES,
    REVOCATIONS,
    KEY
  }

  private CertificateFiles() {}

  /// @throws TlsException if the file is unreadable or contains no certificate, CRL or key
  public static Content contentOf(Path file) throws TlsException {
    byte[] content = read(file, Revocations.LIST_BYTES_MAX);
    for (PemText.Block block : PemText.of(content).blocks()) {
      if (block.type().endsWith("PRIVATE KEY")) {
        return Content.KEY;
      } else if (block.type().endsWith("CRL")) {
        return Content.REVOCATIONS;
      } else if (block.type().endsWith("CERTIFICATE")) {
        return Content.CERTIFICATES;
      }
    }
    if (isDer(content)) {
      for (Content each : Content.values()) {
        if (contains(file, each)) {
          return each;
        }
      }
    }
    throw new TlsException(
        Code.FORMAT,
        "no certificate, revocation list or key in "
            + file
            + ", which contains "
            + PemText.of(content).describe());
  }

  private static boolean contains(Path file, Content expected) {
    try {
      return switch (expected) {
        case CERTIFICATES -> !readCertificates(file).isEmpty();
        case REVOCATIONS -> !Revocations.load(List.of(file)).lists().isEmpty();
        case KEY -> keyIn(file) != null;
      };
    } catch (TlsException _) {
      return false;
    }
  }

  /// Returns all certificates of a file, in order.
  ///
  /// @throws TlsException if the file is unreadable or contains no certificate
  public static List<X509Certificate> readCertificates(Path file) throws TlsException {
    byte[] content = read(file, FILE_BYTES_MAX);
    PemText pem = PemText.of(content);
    List<PemText.Block> blocks = pem.withTypeSuffix("CERTIFICATE");
    var certificates = new ArrayList<X509Certificate>();
    try {
      var factory = CertificateFactory.getInstance("X.509");
      if (isDer(content)) {
        addAll(certificates, factory.generateCertificates(new ByteArrayInputStream(content)));
      }
      for (PemText.Block block : blocks) {
        addAll(
            certificates,
            factory.generateCertificates(
                new ByteArrayInputStream(block.text().getBytes(StandardCharsets.US_ASCII))));
      }
    } catch (CertificateException e) {
      throw new TlsException(Code.FORMAT, "cannot read a certificate from " + file, e);
    }
    if (certificates.isEmpty()) {
      throw new TlsException(
          Code.FORMAT, "no certificate in " + file + ", which contains " + pem.describe());
    }
    return List.copyOf(certificates);
  }

  private static void addAll(List<X509Certificate> to, Collection<? extends Certificate> found) {
    found.forEach(each -> to.add((X509Certificate) each));
  }

  /// Returns the private key in a file: PKCS #8, or the older `EC PRIVATE KEY` or `RSA PRIVATE KEY`
  /// PEM block.
  ///
  /// @param password the key's password or null; ignored if the key is not encrypted
  /// @throws TlsException if the file is unreadable or contains no key, or the password is wrong
  public static PrivateKey readKey(Path file, @Nullable String password) throws TlsException {
    Object key = keyIn(file);
    if (isEncrypted(key) && password == null) {
      throw new TlsException(
          Code.FORMAT,
          "the private key in "
              + file
              + " is encrypted: set key_password-file next to key_file to a file with its password,"
              + " or remove the password (openssl pkey -in "
              + file
              + " -out NEW_FILE)");
    }
    try {
      return new JcaPEMKeyConverter()
          // The default name is unknown to the JDK, which would load all providers to search for
          // it.
          .setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC")
          .getPrivateKey(
              switch (key) {
                case PrivateKeyInfo plain -> plain;
                case PEMKeyPair pair -> pair.getPrivateKeyInfo();
                case PKCS8EncryptedPrivateKeyInfo encrypted ->
                    EncryptedKeys.decrypt(encrypted, String.valueOf(password));
                case PEMEncryptedKeyPair encrypted ->
                    EncryptedKeys.decrypt(encrypted, String.valueOf(password));
                default -> throw new IOException("no key");
              });
    } catch (IOException | IllegalArgumentException _) {
      // The cause is omitted on purpose, because it may quote the key.
      throw new TlsException(
          Code.FORMAT,
          isEncrypted(key)
              ? "the password is wrong for the private key in " + file
              : "cannot read a private key from " + file);
    }
  }

  /// Returns whether the private key in a file needs a password.
  ///
  /// @throws TlsException if the file is unreadable or contains no key
  public static boolean isKeyEncrypted(Path file) throws TlsException {
    return isEncrypted(keyIn(file));
  }

  private static boolean isEncrypted(Object key) {
    return key instanceof PKCS8EncryptedPrivateKeyInfo || key instanceof PEMEncryptedKeyPair;
  }

  /// Returns one of Bouncy Castle's types for plain or encrypted keys.
  private static Object keyIn(Path file) throws TlsException {
    byte[] content = read(file, FILE_BYTES_MAX);
    PemText pem = PemText.of(content);
    try {
      if (isDer(content)) {
        return derKey(content);
      }
      List<PemText.Block> keys = pem.withTypeSuffix("PRIVATE KEY");
      if (!keys.isEmpty()) {
        try (var parser = new PEMParser(new StringReader(keys.getFirst().text()))) {
          return parser.readObject();
        }
      }
    } catch (IOException | IllegalArgumentException _) { // the cause may quote the key
      throw new TlsException(Code.FORMAT, "cannot read a private key from " + file);
    }
    throw new TlsException(
        Code.FORMAT, "no private key in " + file + ", which contains " + pem.describe());
  }

  /// A plain key starts with its version number, and an encrypted one with its encryption
  /// algorithm.
  private static Object derKey(byte[] content) throws IOException {
    boolean isPlain = ASN1Sequence.getInstance(content).getObjectAt(0) instanceof ASN1Integer;
    return isPlain
        ? PrivateKeyInfo.getInstance(content)
        : new PKCS8EncryptedPrivateKeyInfo(content);
  }

  /// Writes `key` as PKCS #8 PEM, readable by its owner only.
  public static void writeKey(Path file, PrivateKey key, Existing existing) throws TlsException {
    write(
        file, pem(List.of(new PemObject("PRIVATE KEY", key.getEncoded()))), "rw-------", existing);
  }

  /// Writes `chain` as PEM, leaf certificate first.
  public static void writeCertificates(Path file, List<X509Certificate> chain, Existing existing)
      throws TlsException {
    write(file, pem(blocksOf(chain)), "rw-r--r--", existing);
  }

  private static List<PemObject> blocksOf(List<X509Certificate> chain) throws TlsException {
    var blocks = new ArrayList<PemObject>();
    try {
      for (X509Certificate one : chain) {
        blocks.add(new PemObject("CERTIFICATE", one.getEncoded()));
      }
    } catch (CertificateException e) {
      throw new TlsException(Code.FORMAT, "cannot encode a certificate", e);
    }
    return blocks;
  }

  /// Writes a CRL as PEM, replacing an existing file.
  public static void writeRevocations(Path file, X509CRL list) throws TlsException {
    writeRevocations(file, List.of(list));
  }

  /// Writes several CRLs as PEM, replacing an existing file.
  public static void writeRevocations(Path file, List<X509CRL> lists) throws TlsException {
    var blocks = new ArrayList<PemObject>();
    try {
      for (X509CRL list : lists) {
        blocks.add(new PemObject("X509 CRL", list.getEncoded()));
      }
    } catch (CRLException e) {
      throw new TlsException(Code.FORMAT, "cannot encode a revocation list", e);
    }
    write(file, pem(blocks), "rw-r--r--", Existing.REPLACE);
  }

  /// Writes a certificate and its key to one file, so that both are replaced atomically.
  public static void writeCertificateAndKey(Path file, X509Certificate certificate, PrivateKey key)
      throws TlsException {
    writeChainAndKey(file, List.of(certificate), key);
  }

  /// Like [#writeCertificateAndKey], for a certificate that is followed by those of its issuers.
  public static void writeChainAndKey(Path file, List<X509Certificate> chain, PrivateKey key)
      throws TlsException {
    var blocks = new ArrayList<>(blocksOf(chain));
    blocks.add(new PemObject("PRIVATE KEY", key.getEncoded()));
    writeSecret(file, pem(blocks));
  }

  /// Atomically and durably replaces a file that only its owner may read.
  public static void writeSecret(Path file, byte[] content) throws TlsException {
    write(file, content, "rw-------", Existing.REPLACE);
  }

  /// Fails if one of `files` exists and may not be replaced, so that a key pair is never written
  /// partially.
  static void requireAbsent(Existing existing, Path... files) throws TlsException {
    for (Path file : files) {
      if (existing == Existing.FAIL && Files.exists(file)) {
        throw new TlsException(Code.EXISTS, file + " already exists");
      }
    }
  }

  /// Returns whether the content starts like an ASN.1 sequence, which text almost never does.
  static boolean isDer(byte[] content) {
    return content.length > 1
        && content[0] == 0x30
        && (content[1] < 0 || content[1] + 2 == content.length);
  }

  static byte[] read(Path file, int bytesMax) throws TlsException {
    try (var in = Files.newInputStream(file)) {
      byte[] content = in.readNBytes(bytesMax + 1);
      if (content.length > bytesMax) {
        throw new TlsException(
            Code.FORMAT,
            file
                + " is too large for a certificate, key or revocation list: the limit is "
                + bytesMax
                + " bytes");
      }
      return content;
    } catch (IOException e) {
      throw new TlsException(Code.FILE, "cannot read " + file + ": " + reason(e), e);
    }
  }

  /// For these failures, the JDK's message contains only the file name.
  private static String reason(IOException failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "no such file or directory";
      case AccessDeniedException _ -> "permission denied";
      default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    };
  }

  private static byte[] pem(List<PemObject> blocks) {
    var text = new StringWriter();
    try (var writer = new PemWriter(text)) {
      for (PemObject block : blocks) {
        writer.writeObject(block);
      }
    } catch (IOException e) {
      throw new AssertionError("writing to memory", e);
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  private static void write(Path file, byte[] content, String mode, Existing existing)
      throws TlsException {
    Path target = file.toAbsolutePath();
    if (target.getParent() == null) {
      throw new TlsException(Code.FILE, "not a file: " + file);
    }
    try {
      switch (existing) {
        case REPLACE -> AtomicFiles.replace(target, content, Access.atMost(mode));
        case FAIL -> AtomicFiles.create(target, content, Access.atMost(mode));
      }
    } catch (FileAlreadyExistsException e) {
      throw new TlsException(Code.EXISTS, file + " already exists", e);
    } catch (IOException e) {
      throw new TlsException(Code.FILE, "cannot write " + file + ": " + reason(e), e);
    }
  }
}
