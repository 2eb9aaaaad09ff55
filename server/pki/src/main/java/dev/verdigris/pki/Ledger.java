package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileProblem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A signer's record of its tokens and of all certified nodes. The file has one line of
/// tab-separated fields for each. Version 0.2.0 writes and reads only the first fields.
record Ledger(List<Token> tokens, List<Entry> nodes) {
  /// @param hash see [JoinToken#hashOf]
  /// @param generation that of the root under which the token was created
  /// @param authority see [SigningKeys#createTokenAuthority]; empty unless the token adds signers
  record Token(
      String hash,
      Instant expires,
      long usesLeft,
      int generation,
      boolean replaces,
      String authority) {
    private static final int ID_CHARS = 12;

    static String idOf(String hash) {
      return hash.substring(0, ID_CHARS);
    }

    String id() {
      return idOf(hash);
    }

    boolean isUnlimited() {
      return usesLeft == TokenLimits.UNLIMITED;
    }

    Token usedOnce() {
      return new Token(hash, expires, usesLeft - 1, generation, replaces, authority);
    }

    String line() {
      return join("token", hash, expires, usesLeft, generation, replaces, authority);
    }

    static Optional<Token> parse(String line) {
      return Ledger.parse(
          line,
          "token",
          fields ->
              new Token(
                  fields.get(1),
                  Instant.parse(fields.get(2)),
                  Long.parseLong(fields.get(3)),
                  fields.get(4).isEmpty() ? 1 : Integer.parseInt(fields.get(4)),
                  Boolean.parseBoolean(fields.get(5)),
                  fields.get(6)));
    }
  }

  /// A node and its latest certificate.
  ///
  /// @param key the pin of the certificate; empty if a signer of version 0.2.0 issued it
  /// @param root the pin of the root under which all of the node's certificates are; may be empty
  /// @param actor the node's actor ID; empty unless the node has reported this entry itself
  /// @param signer where the node accepts certificate requests; null unless it is a signer
  record Entry(
      NodeSubject subject,
      Endpoint endpoint,
      BigInteger serial,
      Instant expires,
      String key,
      String root,
      String actor,
      @Nullable Endpoint signer) {
    static Entry of(
        X509Certificate certificate,
        int port,
        String root,
        String actor,
        @Nullable Endpoint signer) {
      return new Entry(
          NodeSubject.of(certificate).orElseThrow(),
          Endpoint.of(CertificateNames.of(certificate), port),
          certificate.getSerialNumber(),
          certificate.getNotAfter().toInstant(),
          Digests.pin(certificate),
          root,
          actor,
          signer);
    }

    String id() {
      return subject.id();
    }

    String line() {
      return join(
          "node",
          subject.name(),
          id(),
          endpoint,
          serial.toString(16),
          expires,
          key,
          root,
          actor,
          Objects.toString(signer, ""));
    }

    static Optional<Entry> parse(String line) {
      return Ledger.parse(
          line,
          "node",
          fields -> {
            var node = new Applicant(fields.get(1), Endpoint.parse(fields.get(3)));
            return new Entry(
                new NodeSubject(node.name(), fields.get(2)),
                node.endpoint(),
                new BigInteger(fields.get(4), 16),
                Instant.parse(fields.get(5)),
                fields.get(6),
                fields.get(7),
                fields.get(8),
                fields.get(9).isEmpty() ? null : Endpoint.parse(fields.get(9)));
          });
    }
  }

  private static final int FIELDS_MAX = 10;
  private static final Pattern LINE = Pattern.compile("[\\t -~]{1,4096}");

  Ledger {
    tokens = List.copyOf(tokens);
    nodes = List.copyOf(nodes);
  }

  /// Reads a ledger. A missing file is an empty one.
  static Ledger read(Path file) throws PkiException {
    var tokens = new ArrayList<Token>();
    var nodes = new ArrayList<Entry>();
    try {
      int number = 0;
      for (String text : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        String line = text.replace("\ufeff", "");
        int before = tokens.size() + nodes.size();
        number++;
        Token.parse(line).ifPresent(tokens::add);
        Entry.parse(line).ifPresent(nodes::add);
        if (tokens.size() + nodes.size() == before && !line.isBlank()) {
          throw new PkiException(
              file
                  + " is damaged in line "
                  + number
                  + "; delete that line to discard its token or node");
        }
      }
    } catch (IOException failure) {
      throw new PkiException("cannot read " + FileProblem.describeWithPath(failure), failure);
    }
    return new Ledger(tokens, nodes);
  }

  /// Returns empty if the line is of another kind or malformed. Missing fields are empty strings.
  private static <T> Optional<T> parse(String line, String kind, Function<List<String>, T> parser) {
    try {
      return line.startsWith(kind + "\t") && LINE.matcher(line).matches()
          ? Optional.of(parser.apply(List.of((line + "\t".repeat(FIELDS_MAX)).split("\t", -1))))
          : Optional.empty();
    } catch (IllegalArgumentException | DateTimeException _) {
      return Optional.empty();
    }
  }

  /// Replaces the file atomically and durably.
  void write(Path file) throws TlsException {
    String text =
        Stream.concat(tokens.stream().map(Token::line), nodes.stream().map(Entry::line))
            .map(line -> line + "\n")
            .collect(Collectors.joining());
    CertificateFiles.writeSecret(file, text.getBytes(StandardCharsets.UTF_8));
  }

  private static String join(Object... fields) {
    return Stream.of(fields).map(String::valueOf).collect(Collectors.joining("\t"));
  }

  /// Returns the tokens that can still be used, and the nodes whose certificates have not expired.
  Ledger validAt(Instant now) {
    return new Ledger(
        tokens.stream().filter(each -> each.usesLeft() > 0 && each.expires().isAfter(now)).toList(),
        nodes.stream().filter(each -> each.expires().isAfter(now)).toList());
  }

  /// Adds or replaces a token.
  Ledger with(Token token) {
    return new Ledger(replace(tokens, token, Token::hash), nodes);
  }

  /// Adds or replaces a node.
  Ledger with(Entry node) {
    return new Ledger(tokens, replace(nodes, node, Entry::subject));
  }

  private static <T> List<T> replace(List<T> list, T element, Function<T, Object> key) {
    var byKey = new LinkedHashMap<Object, T>();
    list.forEach(each -> byKey.put(key.apply(each), each));
    byKey.put(key.apply(element), element);
    return List.copyOf(byKey.values());
  }
}
