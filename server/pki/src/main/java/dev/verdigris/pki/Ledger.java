package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileProblem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The signer's record of usable tokens and certified nodes. The file has one line of tab-separated
/// fields for each.
record Ledger(List<Token> tokens, List<Entry> nodes) {
  /// @param hash see [JoinToken#hashOf]
  record Token(String hash, Instant expires, long usesLeft) {
    private static final int ID_CHARS = 12;

    static String idOf(String hash) {
      return hash.substring(0, ID_CHARS);
    }

    String id() {
      return idOf(hash);
    }
  }

  /// A node and its latest certificate.
  record Entry(NodeSubject subject, Endpoint endpoint, BigInteger serial, Instant expires) {}

  Ledger {
    tokens = List.copyOf(tokens);
    nodes = List.copyOf(nodes);
  }

  /// Reads a ledger. A missing file is an empty one.
  static Ledger read(Path file) throws PkiException {
    var tokens = new ArrayList<Token>();
    var nodes = new ArrayList<Entry>();
    try {
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        String[] fields = line.split("\t", -1);
        switch (fields[0]) {
          case "token" ->
              tokens.add(new Token(fields[1], Instant.parse(fields[2]), Long.parseLong(fields[3])));
          case "node" ->
              nodes.add(
                  new Entry(
                      new NodeSubject(fields[1], fields[2]),
                      Endpoint.parse(fields[3]),
                      new BigInteger(fields[4], 16),
                      Instant.parse(fields[5])));
          default -> throw new IllegalArgumentException("unknown kind of line");
        }
      }
    } catch (IOException failure) {
      throw new PkiException("cannot read " + FileProblem.describeWithPath(failure), failure);
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException damage) {
      throw new PkiException(
          file
              + " is damaged in line "
              + (tokens.size() + nodes.size() + 1)
              + "; delete that line to discard its token or node",
          damage);
    }
    return new Ledger(tokens, nodes);
  }

  /// Replaces the file atomically and durably.
  void write(Path file) throws TlsException {
    var text = new StringBuilder();
    for (Token each : tokens) {
      text.append(line("token", each.hash(), each.expires(), each.usesLeft()));
    }
    for (Entry each : nodes) {
      NodeSubject subject = each.subject();
      text.append(
          line(
              "node",
              subject.name(),
              subject.id(),
              each.endpoint(),
              each.serial().toString(16),
              each.expires()));
    }
    CertificateFiles.writeSecret(file, text.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static String line(Object... fields) {
    return Stream.of(fields).map(String::valueOf).collect(Collectors.joining("\t", "", "\n"));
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
