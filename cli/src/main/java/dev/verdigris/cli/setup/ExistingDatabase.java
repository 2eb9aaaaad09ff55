package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.ClusterAuthorities;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.node.storage.ClusterGuard;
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

/// Rejects a host whose database belongs to another cluster, before `init` or `join` changes anything.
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
