package dev.verdigris.importer;

import static dev.verdigris.importer.ImportFiles.sibling;

import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.importer.DatabaseBuilder.Contents;
import dev.verdigris.io.AtomicFiles;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.DatabaseCheck;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Converts a Corrosion database or backup into a Verdigris database.
///
/// The source is only read. The new file is built under a temporary name in the target directory,
/// checked, synced to disk and then given its final name, so it appears atomically. If the process is
/// killed, the same import continues from its last [checkpoint][ImportCheckpoint].
public final class CorrosionImport {
  /// The page cache size while the file is being built.
  private static final int CACHE_KIB = 64 * 1024;

  /// Increment it when an import could not continue from the temporary files of an earlier release.
  private static final int CHECKPOINT_FORMAT = 1;

  private final Request request;
  private final ImportProgress progress;
  private final List<String> notes = new ArrayList<>();

  /// The parameters of an import.
  ///
  /// @param from the Corrosion database or backup
  /// @param to the path of the new database, which must not exist
  /// @param actor the owner of the new database, or null to use the source's actor
  /// @param actorIfNone the actor to use if the source has none, as in a backup
  /// @param now the timestamp for writes that are attributed to this node
  public record Request(
      Path from, Path to, @Nullable ActorId actor, ActorId actorIfNone, Timestamp now) {}

  CorrosionImport(Request request, ImportProgress progress) {
    this.request = request;
    this.progress = progress;
  }

  /// Runs the import. Must be called on a platform thread.
  ///
  /// @throws ImportException if the source cannot be imported. No database is created
  /// @throws IOException if a file cannot be read or written. No database is created
  public static ImportReport run(Request request, ImportProgress progress) throws IOException {
    return new CorrosionImport(request, progress).run();
  }

  private ImportReport run() throws IOException {
    Path to = request.to().toAbsolutePath();
    requireAbsent(to);
    if (!Files.isRegularFile(request.from())) {
      throw new ImportException("database file not found: " + request.from());
    }
    Files.createDirectories(Objects.requireNonNull(to.getParent()));
    Path scratch = sibling(to, ".source");
    removeAll(scratch); // left over from an interrupted import
    try (SourceFile source = SourceFile.open(request.from(), scratch);
        var files = new ImportFiles(to)) {
      ImportReport report = build(source, files);
      publish(files.database(), to);
      return report;
    } catch (SqliteException e) {
      throw ImportException.of(request.from(), e);
    }
  }

  /// Deletes a database and its SQLite sidecar files.
  private static void removeAll(Path database) throws IOException {
    for (String suffix : List.of("", "-wal", "-shm", "-journal")) {
      Files.deleteIfExists(sibling(database, suffix));
    }
  }

  private static void requireAbsent(Path to) {
    for (String suffix : List.of("", "-wal", "-journal")) {
      Path path = sibling(to, suffix);
      if (Files.exists(path)) {
        throw new ImportException(
            path
                + " already exists, and an import never overwrites; specify another file, or move"
                + " the existing one away");
      }
    }
  }

  /// Creates a checked database in [ImportFiles#database], and syncs it to disk.
  ImportReport build(SourceFile file, ImportFiles files) throws IOException {
    var source = new Source(file.connection());
    Map<Long, ActorId> sites = source.sites(notes);
    ActorId explicitActor = request.actor() != null ? request.actor() : Source.owner(sites);
    ActorId owner = explicitActor != null ? explicitActor : request.actorIfNone();
    String fingerprint = CHECKPOINT_FORMAT + " " + explicitActor + " " + file.fingerprint();
    Path building = files.database();
    if (!Files.exists(building) || !ImportCheckpoint.canResume(files.progress(), fingerprint)) {
      files.reset(request.from());
    }
    Contents contents;
    try (Connection target = Connection.open(building, OpenMode.READ_WRITE_CREATE)) {
      target.exec(
          "PRAGMA journal_mode = DELETE; PRAGMA synchronous = FULL; PRAGMA cache_size = -"
              + CACHE_KIB);
      var checkpoint = new ImportCheckpoint(target, files.progress(), fingerprint, owner, notes);
      contents =
          new DatabaseBuilder(source, target, checkpoint, progress, notes)
              .run(sites, request.now());
    }
    ImportReport report =
        source.isLegacy() || source.count("__corro_seq_bookkeeping") == 0
            ? contents.report(
                explicitActor == null, contents.versionVector().missingCount(), 0, notes)
            : importPartialVersions(source, building, contents, explicitActor == null);
    check(building);
    file.requireUnchanged();
    AtomicFiles.sync(building);
    return report;
  }

  /// Opens the new database as a replica, so that buffered chunks are applied through the normal
  /// path.
  private ImportReport importPartialVersions(
      Source source, Path building, Contents contents, boolean isNew) {
    progress.report("partially received versions", 0);
    long nanos = TimeUnit.MILLISECONDS.toNanos(request.now().unixMillis());
    Collection<ActorVersions> actorVersions;
    try (Replica replica =
        Replica.open(ReplicaConfig.file(building, null), new HybridClock(() -> nanos))) {
      new PartialVersions(source, contents.collated(), replica, notes).run();
      actorVersions = replica.versionVector().values();
    }
    try (Connection target = Connection.open(building, OpenMode.READ_WRITE)) {
      target.exec("PRAGMA journal_mode = DELETE"); // leave a single file
    }
    return contents.report(
        isNew,
        actorVersions.stream().mapToLong(versionVector -> versionVector.gaps().count()).sum(),
        actorVersions.stream().mapToLong(versionVector -> versionVector.partials().size()).sum(),
        notes);
  }

  private void check(Path building) {
    CheckReport report =
        DatabaseCheck.run(building, (stage, done) -> progress.report("check of " + stage, done));
    if (!report.isClean()) {
      throw new ImportException(
          "the imported database failed its consistency check and was discarded; please report"
              + " this: "
              + report.findings().getFirst()
              + (report.findings().size() > 1 ? " (and more)" : ""));
    }
  }

  private static void publish(Path building, Path to) throws IOException {
    try {
      Files.createLink(to, building); // unlike a move, this never replaces a file
    } catch (FileAlreadyExistsException e) {
      throw new ImportException(
          to + " was created during the import, and an import never overwrites");
    } catch (UnsupportedOperationException | FileSystemException _) { // no hard links here
      Files.move(building, to); // can replace only a file that is created at the same instant
    }
    AtomicFiles.sync(Objects.requireNonNull(to.getParent()));
  }
}
