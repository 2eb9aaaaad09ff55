package dev.verdigris.backup;

import dev.verdigris.component.RegionTables;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.crr.types.IncompatibleDatabaseException;
import dev.verdigris.importer.ImportReport;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.SqlValue;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.node.storage.DatabaseFiles;
import dev.verdigris.node.storage.DatabaseReplacer;
import dev.verdigris.node.storage.StagingDirectory;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.ProtectedRecordsFile;
import dev.verdigris.store.database.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Replaces a node's database with a snapshot. The caller must ensure that the node is stopped.
/// Other programs may have the database open.
///
/// The snapshot is not modified. The replacement is atomic: if the process dies at any point, the
/// node has either the previous database or the new one.
public final class Restore {
  /// The service catalog, which describes the hosts and regions of the cluster that made a backup.
  private static final Set<String> CATALOG_TABLES =
      Set.of(
          "discovery_nodes",
          "discovery_services",
          "discovery_checks",
          "discovery_deregistrations",
          RegionTables.EXPORTS,
          RegionTables.REMOTE_SERVICES,
          RegionTables.DETAIL_EXPORTS,
          RegionTables.REMOTE_DETAILS,
          RegionTables.INTERESTS,
          RegionTables.REGIONS,
          RegionTables.GATEWAYS);

  /// The catalog tables whose keys begin with the name of a node.
  private static final Set<String> AGENT_TABLES =
      Set.of("discovery_nodes", "discovery_services", "discovery_checks");

  /// The spaces of protected records that describe the cluster's certificates. Nodes come first.
  private static final List<String> PKI_SPACES =
      List.of("nodes", "join-tokens", "ca-rotations", "revocations");

  private final Path snapshot;
  private final Path database;
  private final BackupProgress progress;
  private final List<String> notes = new ArrayList<>();

  private Restore(Path snapshot, Path database, BackupProgress progress) {
    this.snapshot = snapshot;
    this.database = database;
    this.progress = progress;
  }

  /// The actor ID that the node uses after the restore.
  public sealed interface Identity {
    /// The node gets a new actor ID.
    record Fresh() implements Identity {}

    /// The node keeps the actor ID of its current database.
    record Own() implements Identity {}

    record Of(ActorId actor) implements Identity {}

    /// The node gets a new actor ID in a new cluster that starts with the snapshot's rows. All
    /// nodes that restore the same snapshot this way join the same cluster.
    record NewCluster() implements Identity {}

    /// Like [NewCluster], with the snapshot of any cluster, but without its users and its service
    /// catalog.
    record Import() implements Identity {}

    /// Like [NewCluster], on the first host after all were lost. The lost hosts are omitted, and the
    /// database belongs to the CA with which the node starts.
    ///
    /// @param keepsAuthority whether that is the snapshot's CA
    record Recovery(boolean keepsAuthority) implements Identity {}
  }

  /// What happens to the snapshot's users if the node's database does not show whether they were
  /// removed later.
  public enum UnverifiedUsers {
    REJECT,
    KEEP,
    REMOVE
  }

  /// Decides which snapshots and users a restore accepts.
  ///
  /// @param trusted the fingerprints of the CAs that the node trusts; empty if unknown
  /// @param isSameCluster whether the snapshot is this cluster's even if it has another CA
  public record Policy(List<String> trusted, boolean isSameCluster, UnverifiedUsers users) {
    public static final Policy DEFAULT = new Policy(List.of(), false, UnverifiedUsers.REJECT);

    public Policy {
      trusted = List.copyOf(trusted);
    }
  }

  /// The result of a restore.
  ///
  /// @param notes messages for the operator
  public record Report(List<String> notes) {
    public Report {
      notes = List.copyOf(notes);
    }
  }

  /// Restores a snapshot with [Policy#DEFAULT].
  public static Report run(Path snapshot, Path database, Identity identity, BackupProgress progress)
      throws IOException {
    return run(snapshot, database, identity, Policy.DEFAULT, progress);
  }

  /// Restores a snapshot. Must be called on a platform thread.
  ///
  /// @param snapshot a Verdigris or Corrosion backup, or a copy of a stopped node's database
  /// @throws BackupRejectedException if the restore is not possible; nothing was changed
  /// @throws IOException if a file could not be read or written; the previous database is intact
  public static Report run(
      Path snapshot, Path database, Identity identity, Policy policy, BackupProgress progress)
      throws IOException {
    Path target =
        Files.exists(database) // preserves a symbolic link
            ? database.toRealPath()
            : database.toAbsolutePath();
    return new Restore(snapshot, target, progress).run(identity, policy);
  }

  private Report run(Identity identity, Policy policy) throws IOException {
    Snapshots.requireReplaceable(database);
    rejectCorrosionDatabase();
    ActorId actor =
        switch (identity) {
          case Identity.Fresh(), Identity.NewCluster(), Identity.Import(), Identity.Recovery _ ->
              null;
          case Identity.Own() -> currentActor();
          case Identity.Of(var given) -> given;
        };
    Files.createDirectories(Objects.requireNonNull(database.getParent()));
    try (StagingDirectory staging = StagingDirectory.createFor(database, ".restoring")) {
      Path staged = staging.file("restored.db");
      Path from = prepare(staged) ? staged : snapshot;
      List<Finding> findings = Snapshots.verify(from, "the backup " + snapshot, progress);
      if (!findings.isEmpty()) {
        notes.add(
            "`verdigris db check` found a problem in the backup, which the source database also"
                + " has: "
                + findings.getFirst());
      }
      boolean isImport = identity instanceof Identity.Import;
      boolean isRecovery = identity instanceof Identity.Recovery;
      boolean isReseed = isImport || isRecovery || identity instanceof Identity.NewCluster;
      ClusterIdentity own = ownCluster(policy.trusted());
      ClusterIdentity source = ClusterIdentity.of(from);
      ClusterIdentity cluster =
          isImport
              ? own
              : isRecovery
                  ? source.acceptingNewAuthority(true)
                  : requireSameCluster(source, own, policy);
      UserRollback users =
          isImport
              ? UserRollback.withoutUsers(database)
              : UserRollback.plan(from, database, policy.users());
      boolean isModified = isReseed || actor != null || !users.isEmpty() || !cluster.equals(source);
      if (isModified && !from.equals(staged)) {
        DatabaseFiles.copy(snapshot, staged);
        from = staged;
      }
      if (identity instanceof Identity.Recovery(boolean keepsAuthority)) {
        resetWithoutHosts(staged, keepsAuthority ? PKI_SPACES.subList(0, 1) : PKI_SPACES);
      } else if (isReseed && !isImport && source.isForeignTo(own.authorities())) {
        // No certificate of that time is valid. The nodes that still run report themselves again.
        addClusterNotes(resetWithoutHosts(staged, PKI_SPACES.subList(0, 1)));
      } else if (isReseed) {
        reset(staged, isImport);
      }
      users.applyTo(staged, notes);
      if (actor != null) {
        resume(staged, actor);
      }
      if (isModified) {
        cluster.saveTo(staged);
      }
      notes.addAll(ShadowNotes.of(SnapshotFile.hiddenSchema(from)));
      new DatabaseReplacer(staging, database, progress).replaceWith(from, notes);
      return new Report(notes);
    } catch (SqliteException e) {
      throw new BackupRejectedException("cannot restore " + snapshot + ": " + e.message());
    }
  }

  /// Returns the CAs that the node trusts, and the earlier ones that its database has recorded.
  private ClusterIdentity ownCluster(List<String> trusted) {
    boolean isOwn =
        currentDatabaseMatches(() -> !ClusterIdentity.of(database).isForeignTo(trusted));
    return (isOwn ? ClusterIdentity.of(database) : ClusterIdentity.NONE).plus(trusted);
  }

  /// Returns the identity of the restored database.
  private ClusterIdentity requireSameCluster(
      ClusterIdentity source, ClusterIdentity own, Policy policy) {
    if (source.acceptingNewAuthority(false).isForeignTo(own.authorities())
        && !policy.isSameCluster()) {
      throw new BackupRejectedException(
          "the backup "
              + snapshot
              + " is from another cluster, which has a different CA. To import its rows without its"
              + " users, use `verdigris db recover` or `verdigris reseed --import`. Only if this"
              + " cluster made it before its CA was replaced, add --same-cluster");
    }
    return source.plus(own.authorities()).acceptingNewAuthority(own.acceptsNewAuthority());
  }

  private void reset(Path staged, boolean isImport) {
    progress.report("resetting the CRDT metadata", 0);
    if (isImport) {
      addClusterNotes(SnapshotFile.resetForImport(staged, CATALOG_TABLES));
      notes.add("the cluster has no users now; create them with `verdigris user add`");
    } else {
      addClusterNotes(SnapshotFile.resetForNewCluster(staged, () -> false));
    }
  }

  /// Erases what the nodes have published about themselves, but not the external services.
  private int resetWithoutHosts(Path staged, List<String> spaces) {
    progress.report("resetting the CRDT metadata", 0);
    Map<List<SqlValue>, SqlValue> actors =
        SnapshotFile.readColumn(staged, "discovery_nodes", "actor");
    SqlValue external = SqlValue.of("");
    Predicate<List<SqlValue>> isOfAgent =
        key -> !actors.getOrDefault(key.subList(0, 1), external).equals(external);
    var erased = new HashMap<String, Predicate<List<SqlValue>>>();
    CATALOG_TABLES.forEach(
        table -> erased.put(table, AGENT_TABLES.contains(table) ? isOfAgent : _ -> true));
    int cluster = SnapshotFile.resetWithout(staged, erased);
    for (String space : spaces) {
      if (!ProtectedRecordsFile.read(staged, space).isEmpty()) {
        ProtectedRecordsFile.update(
            staged, space, Snapshots.newActor(), Snapshots.clock(), Map::clear);
      }
    }
    return cluster;
  }

  /// The cluster ID is derived from the backup, so that the nodes restored from it find each other.
  /// As a result, nodes that restored the same backup earlier can also connect, and replicate
  /// everything they have written since.
  private void addClusterNotes(int cluster) {
    notes.add(
        "the node is in cluster "
            + cluster
            + " now, together with all nodes that restore the same backup in the same way");
    if (currentDatabaseMatches(() -> SnapshotFile.cluster(database) == cluster)) {
      notes.add(
          "the node was in cluster "
              + cluster
              + " before: any node of that cluster that does not also restore the backup will"
              + " replicate its old rows back. Use `verdigris cluster set-id` to choose a different"
              + " cluster ID");
    }
  }

  /// Rejects a Corrosion database as the target, because there is no way to detect whether
  /// Corrosion is using it.
  private void rejectCorrosionDatabase() {
    boolean isCorrosion;
    try {
      isCorrosion = Files.isRegularFile(database) && SnapshotFile.isCorrosionDatabase(database);
    } catch (SqliteException _) {
      return; // the database is corrupt, which may be the reason for the restore
    }
    if (isCorrosion) {
      throw new BackupRejectedException(
          "the database "
              + database
              + " is a Corrosion database and may be in use; set db.path to a different file, or"
              + " move this one");
    }
  }

  /// Converts the input to a snapshot without an actor ID, unless it already is one.
  ///
  /// @return whether a converted copy was written to `staged`
  private boolean prepare(Path staged) throws IOException {
    progress.report("inspecting the backup", 0);
    ActorId snapshotActor;
    try {
      snapshotActor = SnapshotFile.actor(snapshot);
    } catch (IncompatibleDatabaseException e) {
      if (!SnapshotFile.isCorrosionDatabase(snapshot)) {
        throw new BackupRejectedException(snapshot + " is not a backup: " + e.getMessage());
      }
      importFromCorrosion(staged);
      snapshotActor = SnapshotFile.actor(staged);
    }
    if (!Files.exists(staged)) {
      boolean isSameFile = Files.exists(database) && Files.isSameFile(snapshot, database);
      if (Files.exists(snapshot.resolveSibling(snapshot.getFileName() + "-wal"))) {
        SnapshotFile.copy(snapshot, staged, () -> false);
      } else if (snapshotActor != null || isSameFile) {
        DatabaseFiles.copy(snapshot, staged);
      } else {
        return false;
      }
    }
    if (snapshotActor != null) {
      SnapshotFile.removeActorId(staged, () -> false);
    }
    return true;
  }

  private void importFromCorrosion(Path staged) throws IOException {
    ImportReport report = Snapshots.importCorrosion(snapshot, staged, progress);
    notes.add(
        "imported %,d rows in %,d tables from a Corrosion backup"
            .formatted(report.rows(), report.tables().size()));
    notes.addAll(report.notes());
  }

  private ActorId currentActor() {
    if (!Files.exists(database)) {
      throw new BackupRejectedException(
          "there is no database at "
              + database
              + " to take the actor ID from; omit --self-actor-id to restore with a new actor ID");
    }
    try {
      ActorId actor = SnapshotFile.actor(database);
      if (actor != null) {
        return actor;
      }
    } catch (SqliteException | IllegalStateException e) {
      throw new BackupRejectedException(
          "the database "
              + database
              + " has no readable actor ID ("
              + e.getMessage()
              + "); omit --self-actor-id to restore with a new actor ID");
    }
    throw new BackupRejectedException(
        "the database " + database + " has no actor ID yet; omit --self-actor-id");
  }

  /// Assigns the actor ID and carries over the actor's transactions since the backup, which peers
  /// may not have received yet.
  private void resume(Path staged, ActorId actor) {
    progress.report("copying the node's writes since the backup", 0);
    boolean isComplete;
    try {
      isComplete =
          SnapshotFile.resume(
              staged,
              actor,
              Snapshots.newActor(),
              currentDatabaseMatches(() -> actor.equals(SnapshotFile.actor(database)))
                  ? database
                  : null,
              Snapshots.clock());
    } catch (SqliteException | IllegalStateException e) {
      throw new BackupRejectedException(
          "cannot read the node's writes since the backup from "
              + database
              + " ("
              + e.getMessage()
              + "); restore without specifying an actor ID, so that the node gets a new one");
    }
    if (!isComplete) {
      throw new BackupRejectedException(
          "the backup is missing transactions of this actor, and peers do not send a node its own"
              + " transactions; restore without specifying an actor ID, so that the node gets a new"
              + " one and receives all of them");
    }
  }

  /// Evaluates a condition on the current database. Returns false if that database is missing or
  /// unreadable.
  private boolean currentDatabaseMatches(BooleanSupplier condition) {
    try {
      return Files.exists(database) && condition.getAsBoolean();
    } catch (SqliteException | IllegalStateException _) {
      return false; // the database is unreadable, which may be the reason for the restore
    }
  }
}
