package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.ClusterAuthorities;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.node.storage.ClusterGuard;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.pki.Enrollment;
import dev.verdigris.pki.JoinToken;
import dev.verdigris.pki.PkiException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The database that a host has before `init` or `join`. They reject that of another cluster before
/// they change anything.
final class ExistingDatabase {
  private final HostSetup setup;
  private final Path file;

  ExistingDatabase(HostSetup setup) throws IOException {
    this.setup = setup;
    this.file =
        setup.memberConfig().map(config -> config.db().path()).orElse(setup.layout().database());
  }

  Path file() {
    return file;
  }

  /// A host that still has its keys can only rejoin their cluster, whose CA may have rotated since.
  void checkForJoin(JoinToken token) throws IOException {
    List<String> trusted = ClusterAuthorities.in(setup.pki().authority());
    if (trusted.isEmpty()) {
      rejectOrphanedRegistrations();
    }
    if (identity().isForeignTo(trusted.isEmpty() ? List.of(token.pin()) : trusted)) {
      throw new CommandFailedException(ClusterGuard.describeForeign(file));
    }
  }

  /// Rejects a member's database that missed a rollback. Its node would find no peer.
  void checkClusterId(JoinToken token) throws PkiException {
    ClusterIdentity identity = identity();
    if (!identity.authorities().isEmpty() && !identity.acceptsNewAuthority()) {
      Enrollment.requireClusterId(token, file, SnapshotFile.cluster(file));
    }
  }

  void checkForInit() {
    rejectOrphanedRegistrations();
    ClusterIdentity identity = identity();
    if (!identity.authorities().isEmpty() && !identity.acceptsNewAuthority()) {
      throw new CommandFailedException(ClusterGuard.describeForeign(file));
    }
  }

  /// Gives a database that has never been in a cluster a new actor at its next start. The package's
  /// node has created it, possibly in a machine image, so other hosts may have the same actor ID. No
  /// peer has its writes, so they all move to the new actor.
  void endSolitaryActor() throws IOException {
    try {
      if (Files.isRegularFile(file)
          && identity().authorities().isEmpty()
          && SnapshotFile.isSolitary(file)) {
        DatabaseLock.endActor(file, 0);
      }
    } catch (SqliteException _) {
      // The node reports an unreadable database when it starts.
    }
  }

  /// Gives the copy of a member's database a new actor at its next start.
  void endCopiedActor() throws IOException {
    if (Files.isRegularFile(file)) {
      DatabaseLock.endActor(file, Long.MAX_VALUE);
    }
  }

  /// Without the database and the keys, nothing shows which cluster the services belong to.
  private void rejectOrphanedRegistrations() {
    Path registrations = file.resolveSibling(file.getFileName() + "-discovery");
    if (Files.exists(registrations) && !Files.exists(file)) {
      throw new CommandFailedException(
          """
          %s has the services of an earlier node, possibly of another cluster, and this node would \
          publish them; move the files %s* to another directory\
          """
              .formatted(registrations, file));
    }
  }

  private ClusterIdentity identity() {
    if (!Files.isRegularFile(file)) {
      return ClusterIdentity.NONE;
    }
    try {
      ClusterIdentity recorded = ClusterIdentity.of(file);
      // Version 0.2.0 recorded no CA, but the CA's public copy outlives the `pki` directory.
      return recorded.authorities().isEmpty()
          ? recorded.plus(ClusterAuthorities.in(setup.layout().publicAuthority()))
          : recorded;
    } catch (SqliteException _) {
      return ClusterIdentity.NONE; // The node reports an unreadable database when it starts.
    }
  }
}
