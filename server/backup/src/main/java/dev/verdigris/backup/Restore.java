package dev.verdigris.backup;

import dev.verdigris.crr.check.Finding;
import dev.verdigris.crr.tables.ForeignDatabase;
import dev.verdigris.importer.CorrosionImport;
import dev.verdigris.importer.ImportRefused;
import dev.verdigris.importer.ImportReport;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRefused;
import dev.verdigris.node.storage.DatabaseFiles;
import dev.verdigris.node.storage.Replacement;
import dev.verdigris.node.storage.StagingDirectory;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Puts a snapshot in the place of a node's database. The node must not run, which the caller sees
/// to; other programs may have the database open.
///
/// The snapshot is only read. Whatever ends the process, the node then has the former database or
/// the new one, each as a whole.
public final class Restore {
  private final Path snapshot;
  private final Path database;
  private final BackupProgress progress;
  private final List<String> notes = new ArrayList<>();

  private Restore(Path snapshot, Path database, BackupProgress progress) {
    this.snapshot = snapshot;
    this.database = database;
    this.progress = progress;
  }

  /// As whom the node goes on.
  public sealed interface Identity {
    /// As a new actor.
    record Fresh() implements Identity {}

    /// As the actor that the database in place names.
    record Own() implements Identity {}

    record Of(ActorId actor) implements Identity {}

    /// As a new actor in a new cluster, which begins with the rows of the snapshot. All nodes
    /// that do this with one snapshot are in the same.
    record NewCluster() implements Identity {}
  }

  /// What was done.
  ///
  /// @param notes what the operator should know
  public record Report(List<String> notes) {
    public Report {
      notes = List.copyOf(notes);
    }
  }

  /// Does it, on a platform thread.
  ///
  /// @param snapshot a backup of ours or of Corrosion, or a copy of a stopped node's database
  /// @throws BackupRefused if it is not possible; nothing was changed
  /// @throws IOException if a file could not be read or written; the former database is in place
  public static Report run(Path snapshot, Path database, Identity identity, BackupProgress progress)
      throws IOException {
    Path place =
        Files.exists(database) // a link stays one
            ? database.toRealPath()
            : database.toAbsolutePath();
    return new Restore(snapshot, place, progress).run(identity);
  }

  private Report run(Identity identity) throws IOException {
    Snapshots.requireReplaceable(database);
    requireOurs();
    ActorId actor =
        switch (identity) {
          case Identity.Fresh(), Identity.NewCluster() -> null;
          case Identity.Own() -> actorInPlace();
          case Identity.Of(var given) -> given;
        };
    Files.createDirectories(Objects.requireNonNull(database.getParent()));
    try (StagingDirectory workplace = StagingDirectory.beside(database, ".restoring")) {
      Path made = workplace.file("restored.db");
      boolean isReseed = identity instanceof Identity.NewCluster;
      if (!prepare(made) && (isReseed || actor != null)) {
        DatabaseFiles.copy(snapshot, made);
      }
      Path from = Files.exists(made) ? made : snapshot;
      List<Finding> findings = Snapshots.verify(from, "the backup " + snapshot, progress);
      if (!findings.isEmpty()) {
        notes.add(
            "`verdigris db check` finds something wrong with the backup, as with the"
                + " database it is of: "
                + findings.getFirst());
      }
      if (actor != null) {
        resume(made, actor);
      }
      if (isReseed) {
        progress.at("making the rows new ones", 0);
        noteCluster(SnapshotFile.beginAnew(made, () -> false));
      }
      new Replacement(workplace, database, progress).by(from, notes);
      return new Report(notes);
    } catch (SqliteException e) {
      throw new BackupRefused("cannot restore " + snapshot + ": " + e.message());
    }
  }

  /// One backup always gives one id, by which its nodes find each other. So those that got it
  /// before are heard, with all that they have written since.
  private void noteCluster(int cluster) {
    notes.add(
        "the node is in cluster "
            + cluster
            + " now, with those that get the same backup"
            + " in the same way");
    if (isInPlace(() -> SnapshotFile.cluster(database) == cluster)) {
      notes.add(
          "it was in cluster "
              + cluster
              + " before: a node of then that does not get"
              + " the backup as well will bring its rows back. `verdigris cluster set-id`"
              + " gives another id");
    }
  }

  /// Corrosion may run on it, and nothing would tell.
  private void requireOurs() {
    boolean isTheirs;
    try {
      isTheirs = Files.isRegularFile(database) && SnapshotFile.isOfCorrosion(database);
    } catch (SqliteException _) {
      return; // broken, which may be why it is to be replaced
    }
    if (isTheirs) {
      throw new BackupRefused(
          "the database "
              + database
              + " is one of Corrosion, which may"
              + " run on it: name another as db.path, or move it away");
    }
  }

  /// Makes a snapshot that is nobody's of what is none yet.
  ///
  /// @return whether something had to be made
  private boolean prepare(Path made) throws IOException {
    progress.at("looking at the backup", 0);
    ActorId of;
    try {
      of = SnapshotFile.actor(snapshot);
    } catch (ForeignDatabase e) {
      if (!SnapshotFile.isOfCorrosion(snapshot)) {
        throw new BackupRefused(snapshot + " is no backup: " + e.getMessage());
      }
      takeFromCorrosion(made);
      of = SnapshotFile.actor(made);
    }
    if (!Files.exists(made)) {
      boolean isInPlace = Files.exists(database) && Files.isSameFile(snapshot, database);
      if (Files.exists(snapshot.resolveSibling(snapshot.getFileName() + "-wal"))) {
        SnapshotFile.copy(snapshot, made, () -> false);
      } else if (of != null || isInPlace) {
        DatabaseFiles.copy(snapshot, made);
      } else {
        return false;
      }
    }
    if (of != null) {
      SnapshotFile.leaveIdentity(made, () -> false);
    }
    return true;
  }

  private void takeFromCorrosion(Path made) throws IOException {
    try {
      ImportReport report =
          CorrosionImport.run(
              new CorrosionImport.Request(
                  snapshot, made, null, Snapshots.newActor(), Snapshots.clock().now()),
              progress::at);
      notes.add(
          "it is a backup of Corrosion: %,d rows in %,d tables were taken over"
              .formatted(report.rows(), report.tables().size()));
      notes.addAll(report.notes());
    } catch (ImportRefused e) {
      throw new BackupRefused(String.valueOf(e.getMessage()));
    }
  }

  private ActorId actorInPlace() {
    if (!Files.exists(database)) {
      throw new BackupRefused(
          "there is no database at "
              + database
              + " whose actor could go"
              + " on: leave out --self-actor-id, and the node is a new one");
    }
    try {
      ActorId actor = SnapshotFile.actor(database);
      if (actor != null) {
        return actor;
      }
    } catch (SqliteException | IllegalStateException e) {
      throw new BackupRefused(
          "the database "
              + database
              + " does not say whose it is ("
              + e.getMessage()
              + "): leave out --self-actor-id, and the node is a new one");
    }
    throw new BackupRefused(
        "the database " + database + " is no node's yet: leave out" + " --self-actor-id");
  }

  /// Transactions that peers have not heard of yet are taken along.
  private void resume(Path made, ActorId actor) {
    progress.at("taking over what the node wrote since", 0);
    boolean whole;
    try {
      whole =
          SnapshotFile.resume(
              made,
              actor,
              Snapshots.newActor(),
              isInPlace(() -> actor.equals(SnapshotFile.actor(database))) ? database : null,
              Snapshots.clock());
    } catch (SqliteException | IllegalStateException e) {
      throw new BackupRefused(
          "what the node wrote since the backup cannot be read from "
              + database
              + " ("
              + e.getMessage()
              + "): restore without an actor's id, and"
              + " the node is a new one");
    }
    if (!whole) {
      throw new BackupRefused(
          "the backup lacks transactions of this actor, and peers do not"
              + " send a node its own: restore without an actor's id, and the node is a new"
              + " one that gets them all");
    }
  }

  /// Whether that is so of the database in place, as far as it can be read.
  private boolean isInPlace(BooleanSupplier fact) {
    try {
      return Files.exists(database) && fact.getAsBoolean();
    } catch (SqliteException | IllegalStateException _) {
      return false; // it is to be replaced, perhaps for that
    }
  }
}
