package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileProblem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The roots that this node trusts, and the rotations that led to them. Thread-safe.
///
/// A rotation is a chain of the new root, a *cross-certificate* in which the previous CA certifies
/// that root's key, its issuers, and the previous root. Nodes present the cross-certificate after
/// their own, so a peer or client that knows only the previous root accepts them.
final class TrustStore {
  /// The start of every CA certificate's validity, so that a wrong clock cannot invalidate one.
  static final Instant VALID_FROM = Instant.parse("2000-01-01T00:00:00Z");

  /// Older rotations are discarded.
  private static final int ROTATIONS_MAX = 100;

  private static final Pattern GENERATION =
      Pattern.compile(CertificateAuthority.ROOT_NAME + " (\\d{1,9}) .*");

  /// All nodes choose the same root if two signers start a rotation at once.
  private static final Comparator<X509Certificate> AGE =
      Comparator.comparingInt(TrustStore::generation).thenComparing(Digests::pin);

  private final PkiFiles files;
  private volatile List<X509Certificate> roots;
  private volatile List<List<X509Certificate>> rotations;

  TrustStore(PkiFiles files) throws TlsException, PkiException {
    this.files = files;
    this.roots = CertificateFiles.readCertificates(files.authority());
    try {
      this.rotations =
          decode(
              Files.exists(files.rotations()) ? Files.readAllLines(files.rotations()) : List.of());
    } catch (IOException failure) {
      throw new PkiException("cannot read " + FileProblem.describeWithPath(failure), failure);
    }
  }

  /// Stores the roots and rotations that a new node has received from a signer.
  static void create(PkiFiles files, List<X509Certificate> roots, List<String> rotations)
      throws TlsException {
    if (!rotations.isEmpty()) {
      CertificateFiles.writeSecret(
          files.rotations(), String.join("\n", rotations).getBytes(StandardCharsets.US_ASCII));
    }
    CertificateFiles.writeCertificates(files.authority(), roots, CertificateFiles.Existing.REPLACE);
  }

  private static List<List<X509Certificate>> decode(Collection<String> lines) {
    return lines.stream()
        .map(Chains::decode)
        .filter(rotation -> rotation.size() >= 3)
        .sorted(Comparator.comparing(List::getFirst, AGE))
        .toList();
  }

  /// Returns 1 for the root that `init` created, and one more after each rotation.
  static int generation(X509Certificate root) {
    Matcher name = GENERATION.matcher(Chains.nameOf(root));
    return name.matches() ? Integer.parseInt(name.group(1)) : 1;
  }

  /// Returns the trusted roots, newest first.
  List<X509Certificate> roots() {
    return roots;
  }

  X509Certificate current() {
    return roots.getFirst();
  }

  /// Returns the trusted roots, followed by those that were retired.
  List<X509Certificate> allRoots() {
    return Stream.concat(roots.stream(), replacedRoots()).distinct().toList();
  }

  private Stream<X509Certificate> replacedRoots() {
    return rotations.stream()
        .flatMap(each -> Stream.of(each.getFirst(), each.getLast()))
        .filter(root -> AGE.compare(root, current()) < 0);
  }

  /// Returns whether a root that was replaced is still trusted.
  boolean isRotating() {
    return replacedRoots().anyMatch(roots::contains);
  }

  /// Returns whether the current root issued `chain`, directly or through intermediates.
  boolean isCurrent(List<X509Certificate> chain) {
    return chain.stream()
        .anyMatch(
            each -> each.getIssuerX500Principal().equals(current().getSubjectX500Principal()));
  }

  /// Returns the rotations, oldest first, each as an encoded chain.
  List<String> rotations() {
    return rotations.stream().map(Chains::encode).toList();
  }

  /// Returns the cross-certificate of `root` and its issuers. The first root has none.
  List<X509Certificate> crossChain(X509Certificate root) {
    return rotations.stream()
        .filter(each -> each.getFirst().equals(root))
        .flatMap(each -> each.subList(1, each.size() - 1).stream())
        .toList();
  }

  /// Returns the ID whose revocation retires all roots before the current one.
  String retirementId() {
    return "roots-before-" + Digests.pin(current());
  }

  /// Durably trusts the roots of those rotations that are authentic and newer than the current root.
  synchronized void adopt(Collection<String> encoded) throws TlsException {
    for (List<X509Certificate> rotation : decode(encoded)) {
      X509Certificate root = rotation.getFirst();
      X509Certificate cross = rotation.get(1);
      if (AGE.compare(root, current()) > 0
          && cross.getBasicConstraints() > 0
          && cross.getPublicKey().equals(root.getPublicKey())
          && Chains.isIssuedBy(root, cross)
          && Chains.rootOf(rotation.subList(1, rotation.size() - 1), roots)
              .equals(Optional.of(rotation.getLast()))) {
        List<List<X509Certificate>> all =
            Stream.concat(
                    rotations.stream().filter(each -> !each.getFirst().equals(root)),
                    Stream.of(rotation))
                .skip(Math.max(0, rotations.size() + 1 - ROTATIONS_MAX))
                .toList();
        List<X509Certificate> trusted = Chains.concat(List.of(root), roots);
        create(files, trusted, all.stream().map(Chains::encode).toList());
        rotations = all;
        roots = trusted;
      }
    }
  }

  /// Durably stops trusting the roots that were replaced.
  synchronized void retireReplacedRoots() throws TlsException {
    var remaining = new ArrayList<>(roots);
    remaining.removeAll(replacedRoots().toList());
    create(files, remaining, List.of());
    roots = List.copyOf(remaining);
  }
}
