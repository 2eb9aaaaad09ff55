package dev.verdigris.importer;

import dev.verdigris.crr.MetadataImporter;
import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.DatabaseCheck;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Converts a Corrosion 1.x database or backup into a Verdigris database.
///
/// The source is only read. The new file is built under a temporary name in the target directory,
/// checked, synced to disk and then given its final name, so it appears atomically.
public final class CorrosionImport {
  /// The page cache size while the file is being built.
  private static final int CACHE_KIB = 64 * 1024;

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

  private CorrosionImport(Request request, ImportProgress progress) {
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
    Path building = sibling(to, ".importing");
    Path scratch = sibling(to, ".source");
    Path directory = to.getParent();
    if (directory != null && Files.exists(request.from())) {
      Files.createDirectories(directory);
    }
    removeAll(building); // left over from an interrupted import
    removeAll(scratch);
    try (SourceFile source = SourceFile.open(request.from(), scratch)) {
      ImportReport report = build(new Source(source.connection()), building);
      source.requireUnchanged();
      publish(building, to);
      return report;
    } catch (SqliteException e) {
      throw new ImportException("cannot import " + request.from() + ": " + e.message());
    } finally {
      removeAll(building);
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

  private static Path sibling(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  private ImportReport build(Source source, Path building) throws IOException {
    source.requireSupported();
    Map<Long, ActorId> sites = source.sites(notes);
    ActorId explicitActor = request.actor() != null ? request.actor() : Source.owner(sites);
    ActorId owner = explicitActor != null ? explicitActor : request.actorIfNone();
    Contents contents;
    try (Connection target = Connection.open(building, OpenMode.READ_WRITE_CREATE)) {
      target.exec(
          "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; "
              + "PRAGMA locking_mode = EXCLUSIVE; PRAGMA cache_size = -"
              + CACHE_KIB);
      copyHeaderFields(source, target);
      target.exec("BEGIN");
      contents = fill(source, sites, owner, target);
      target.exec("COMMIT");
    }
    ImportReport report =
        source.count("__corro_seq_bookkeeping") == 0
            ? contents.report(
                explicitActor == null, contents.versionVector().missingCount(), 0, notes)
            : importPartialVersions(source, building, contents, explicitActor == null);
    check(building);
    return report;
  }

  /// The contents of the new database, excluding partially received versions.
  ///
  /// @param collated the tables whose keys have a collation
  private record Contents(
      ActorId owner,
      List<ImportReport.Table> tables,
      Set<String> collated,
      long localTables,
      SourceVersionVector versionVector,
      long versions,
      long reattributedRows) {
    ImportReport report(boolean isNew, long missing, long partials, List<String> notes) {
      return new ImportReport(
          owner,
          isNew,
          tables,
          localTables,
          versionVector.actors().size(),
          versions,
          missing,
          partials,
          reattributedRows,
          notes);
    }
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

  /// Copies the two application-defined numbers in the file header.
  private static void copyHeaderFields(Source source, Connection target) {
    for (String pragma : List.of("user_version", "application_id")) {
      target.exec("PRAGMA " + pragma + " = " + source.queryLong("PRAGMA " + pragma));
    }
  }

  private Contents fill(Source source, Map<Long, ActorId> sites, ActorId owner, Connection target) {
    var objects = new SchemaCopy(source, target, notes);
    List<SourceTable> replicated = objects.replicated();
    SourceVersionVector versionVector =
        SourceVersionVector.read(
            source, sites, owner, replicated.stream().map(SourceTable::clock).toList(), notes);
    var tally = new ImportTally(versionVector, owner, request.now(), progress, notes);
    try (MetadataImporter importer = MetadataImporter.begin(target, owner)) {
      target.set(Setting.TRIGGERS, false);
      var tables = new ArrayList<ImportReport.Table>();
      for (SourceTable table : replicated) {
        progress.report("table " + table.name(), 0);
        objects.createReplicated(table);
        try (var load =
            new TableImport(table, source, target, importer.replicate(table.name()), tally)) {
          tables.add(load.run());
        }
      }
      tally.requireAllFit();
      long localTables = objects.copyLocalTables();
      objects.createDependentObjects();
      progress.report("versions", 0);
      long versions =
          importer.writeLogs(
              done -> {
                if (done % ImportProgress.STEP == 0) {
                  progress.report("versions", done);
                }
              });
      writeVersionVector(importer, versionVector, owner, tally.hasImportVersion());
      target.set(Setting.TRIGGERS, true);
      tally.summarize();
      noteSkippedState(source);
      return new Contents(
          owner,
          tables,
          objects.collated(),
          localTables,
          versionVector,
          versions,
          tally.reattributedRows());
    } catch (SchemaException e) {
      throw new ImportException(
          "a table cannot be replicated: "
              + e.getMessage()
              + ". Change it in Corrosion first, or import a modified copy");
    }
  }

  private static void writeVersionVector(
      MetadataImporter importer,
      SourceVersionVector versionVector,
      ActorId owner,
      boolean hasImportVersion) {
    for (ActorId actor : versionVector.actors()) {
      DbVersion head = versionVector.head(actor);
      if (actor.equals(owner) && hasImportVersion) {
        head = head.next();
      }
      if (head.value() > 0) {
        importer.saveActorVersions(actor, head, versionVector.gaps(actor));
      }
    }
    if (hasImportVersion && !versionVector.actors().contains(owner)) {
      importer.saveActorVersions(owner, new DbVersion(1), versionVector.gaps(owner));
    }
  }

  /// Adds notes about Corrosion state that is not imported, and what that means for the operator.
  private void noteSkippedState(Source source) {
    String cluster = source.stateValue("cluster_id");
    if (cluster != null && !cluster.equals("0")) {
      notes.add("the cluster id was " + cluster + "; it was not imported");
    }
    long members = source.count("__corro_members");
    if (members > 0) {
      notes.add(members + " members were known; list some of them in gossip.bootstrap");
    }
    if (!"1".equals(source.masterValue("config.merge-equal-values"))) {
      notes.add(
          "merge-equal-values was not 1; Verdigris always resolves equal values in favour of the"
              + " greater site ID, as that setting does");
    }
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
    sync(building);
    try {
      Files.createLink(to, building); // unlike a move, this never replaces a file
    } catch (FileAlreadyExistsException e) {
      throw new ImportException(
          to + " was created during the import, and an import never overwrites");
    } catch (UnsupportedOperationException e) {
      Files.move(building, to); // can replace only a file that is created at the same instant
    }
    sync(Objects.requireNonNull(to.getParent()));
  }

  private static void sync(Path path) throws IOException {
    StandardOpenOption option =
        Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
    try (FileChannel file = FileChannel.open(path, option)) {
      file.force(true);
    }
  }
}
