package dev.verdigris.store.database;

import dev.verdigris.crr.tables.Layout;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.connection.DatabaseFiles;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Identifies the cluster that a database belongs to, by the CAs that its nodes have trusted. It is
/// not replicated, but backups and snapshots contain it.
///
/// @param authorities fingerprints of the CAs, newest first; empty if peers were never authenticated
/// @param acceptsNewAuthority whether an operator has declared that the next CA replaces these
public record ClusterIdentity(List<String> authorities, boolean acceptsNewAuthority) {
  public static final ClusterIdentity NONE = new ClusterIdentity(List.of(), false);

  /// Older fingerprints are dropped.
  private static final int AUTHORITIES_MAX = 1_024;

  /// The key in `__vg_state`, whose value has one fingerprint per line.
  private static final String KEY = "authorities";

  /// The line that stores [#acceptsNewAuthority].
  private static final String ANY = "*";

  public ClusterIdentity {
    authorities = authorities.stream().distinct().limit(AUTHORITIES_MAX).toList();
  }

  /// Returns whether a node that trusts these CAs is in another cluster. Without CAs on either side,
  /// that is unknown.
  public boolean isForeignTo(Collection<String> trusted) {
    return !acceptsNewAuthority
        && !authorities.isEmpty()
        && !trusted.isEmpty()
        && Collections.disjoint(authorities, trusted);
  }

  /// Returns this identity with further CAs of the same cluster.
  public ClusterIdentity plus(Collection<String> more) {
    Stream<String> added = more.stream().filter(each -> !authorities.contains(each));
    return new ClusterIdentity(
        Stream.concat(added, authorities.stream()).toList(), acceptsNewAuthority);
  }

  public ClusterIdentity acceptingNewAuthority(boolean accepts) {
    return new ClusterIdentity(authorities, accepts);
  }

  /// Reads the identity of a database or backup. Call this on a platform thread.
  public static ClusterIdentity of(Path file) {
    return DatabaseFiles.peek(
        file, connection -> Layout.isPresent(connection) ? load(connection) : NONE);
  }

  /// Durably stores this identity in a database that no node uses. Call this on a platform thread.
  public void saveTo(Path file) {
    try (Connection connection = Connection.open(file, OpenMode.READ_WRITE)) {
      connection.exec("PRAGMA synchronous = FULL");
      save(connection);
    }
  }

  static ClusterIdentity load(Connection connection) {
    String text = connection.query("SELECT value FROM __vg_state WHERE key = ?1", KEY).text();
    List<String> lines = Objects.requireNonNullElse(text, "").lines().toList();
    return new ClusterIdentity(
        lines.stream().filter(line -> !line.equals(ANY)).toList(), lines.contains(ANY));
  }

  void save(Connection connection) {
    try (Statement row = connection.prepare("REPLACE INTO __vg_state VALUES (?1, ?2)")) {
      String lines = (acceptsNewAuthority ? ANY + "\n" : "") + String.join("\n", authorities);
      row.bindText(1, KEY).bindText(2, lines).run();
    }
  }
}
