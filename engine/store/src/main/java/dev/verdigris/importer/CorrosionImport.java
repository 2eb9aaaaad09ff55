package dev.verdigris.importer;

import dev.verdigris.crr.MetadataImporter;
import dev.verdigris.crr.check.CheckReport;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import dev.verdigris.schema.SchemaRefused;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.DatabaseCheck;
import dev.verdigris.store.Replica;
import dev.verdigris.store.ReplicaConfig;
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

/// Makes a database of ours from one of Corrosion 1.x, or from a backup of one.
///
/// The source is only read. The new file is built beside its place under another name, checked,
/// written to the disk, and then takes its name: it is there as a whole or not at all.
public final class CorrosionImport {
  /// Pages kept in memory while the file is built.
  private static final int CACHE_KIB = 64 * 1024;

  private final Request request;
  private final ImportProgress progress;
  private final List<String> notes = new ArrayList<>();

  /// What is to be done.
  ///
  /// @param from Corrosion's database or backup
  /// @param to where the new database will be; nothing may be there
  /// @param actor whose database it shall be; null for the one that the source names
  /// @param actorIfNone the identity to use if the source names none, as in a backup
  /// @param now stamps what counts as written by us
  public record Request(
      Path from, Path to, @Nullable ActorId actor, ActorId actorIfNone, Timestamp now) {}

  private CorrosionImport(Request request, ImportProgress progress) {
    this.request = request;
    this.progress = progress;
  }

  /// Does it, on a platform thread.
  ///
  /// @throws ImportRefused if it is not possible; nothing was made
  /// @throws IOException if a file could not be read or written; nothing was made
  public static ImportReport run(Request request, ImportProgress progress) throws IOException {
    return new CorrosionImport(request, progress).run();
  }

  private ImportReport run() throws IOException {
    Path to = request.to().toAbsolutePath();
    requireFree(to);
    Path building = sibling(to, ".importing");
    Path scratch = sibling(to, ".source");
    Path folder = to.getParent();
    if (folder != null && Files.exists(request.from())) {
      Files.createDirectories(folder);
    }
    removeAll(building); // of an import that was cut off
    removeAll(scratch);
    try (SourceFile source = SourceFile.open(request.from(), scratch)) {
      ImportReport report = build(new Source(source.connection()), building);
      source.requireUnchanged();
      publish(building, to);
      return report;
    } catch (SqliteException e) {
      throw new ImportRefused("cannot import " + request.from() + ": " + e.message());
    } finally {
      removeAll(building);
    }
  }

  /// Removes a database and what SQLite puts beside it.
  private static void removeAll(Path database) throws IOException {
    for (String suffix : List.of("", "-wal", "-shm", "-journal")) {
      Files.deleteIfExists(sibling(database, suffix));
    }
  }

  private static void requireFree(Path to) {
    for (String suffix : List.of("", "-wal", "-journal")) {
      Path path = sibling(to, suffix);
      if (Files.exists(path)) {
        throw new ImportRefused(
            path
                + " exists, and an import replaces nothing: name "
                + "another file, or move that one away");
      }
    }
  }

  private static Path sibling(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  private ImportReport build(Source source, Path building) throws IOException {
    source.requireKnown();
    Map<Long, ActorId> sites = source.sites(notes);
    ActorId named = request.actor() != null ? request.actor() : Source.own(sites);
    ActorId own = named != null ? named : request.actorIfNone();
    Contents contents;
    try (Connection target = Connection.open(building, OpenMode.READ_WRITE_CREATE)) {
      target.exec(
          "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; "
              + "PRAGMA locking_mode = EXCLUSIVE; PRAGMA cache_size = -"
              + CACHE_KIB);
      copyNumbers(source, target);
      target.exec("BEGIN");
      contents = fill(source, sites, own, target);
      target.exec("COMMIT");
    }
    ImportReport report =
        source.count("__corro_seq_bookkeeping") == 0
            ? contents.report(named == null, contents.book().missingCount(), 0, notes)
            : takePartialVersions(source, building, contents, named == null);
    check(building);
    return report;
  }

  /// What the new database has, less the versions that had come in part.
  ///
  /// @param collated tables whose keys have a collation
  private record Contents(
      ActorId own,
      List<ImportReport.Table> tables,
      Set<String> collated,
      long plainTables,
      SourceBook book,
      long versions,
      long ownRows) {
    ImportReport report(boolean isNew, long missing, long partials, List<String> notes) {
      return new ImportReport(
          own,
          isNew,
          tables,
          plainTables,
          book.actors().size(),
          versions,
          missing,
          partials,
          ownRows,
          notes);
    }
  }

  /// Opens the new database as a node does, which is how what comes in pieces is taken in.
  private ImportReport takePartialVersions(
      Source source, Path building, Contents contents, boolean isNew) {
    progress.at("versions that had come in part", 0);
    long nanos = TimeUnit.MILLISECONDS.toNanos(request.now().unixMillis());
    Collection<ActorVersions> books;
    try (Replica replica =
        Replica.open(ReplicaConfig.file(building, null), new HybridClock(() -> nanos))) {
      new PartialVersions(source, contents.collated(), replica, notes).take();
      books = replica.books().values();
    }
    try (Connection target = Connection.open(building, OpenMode.READ_WRITE)) {
      target.exec("PRAGMA journal_mode = DELETE"); // everything in one file
    }
    return contents.report(
        isNew,
        books.stream().mapToLong(book -> book.gaps().count()).sum(),
        books.stream().mapToLong(book -> book.partials().size()).sum(),
        notes);
  }

  /// Two numbers in the file's head that belong to the application.
  private static void copyNumbers(Source source, Connection target) {
    for (String pragma : List.of("user_version", "application_id")) {
      target.exec("PRAGMA " + pragma + " = " + source.number("PRAGMA " + pragma));
    }
  }

  private Contents fill(Source source, Map<Long, ActorId> sites, ActorId own, Connection target) {
    var objects = new SchemaCopy(source, target, notes);
    List<SourceTable> replicated = objects.replicated();
    SourceBook book =
        SourceBook.read(
            source, sites, own, replicated.stream().map(SourceTable::clock).toList(), notes);
    var tally = new ImportTally(book, own, request.now(), progress, notes);
    try (MetadataImporter takeover = MetadataImporter.begin(target, own)) {
      target.set(Setting.TRIGGERS, false);
      var tables = new ArrayList<ImportReport.Table>();
      for (SourceTable table : replicated) {
        progress.at("table " + table.name(), 0);
        objects.createReplicated(table);
        try (var load =
            new TableImport(table, source, target, takeover.replicate(table.name()), tally)) {
          tables.add(load.run());
        }
      }
      tally.requireAllFit();
      long plain = objects.copyPlainTables();
      objects.createRest();
      progress.at("versions", 0);
      long versions =
          takeover.writeLogs(
              done -> {
                if (done % ImportProgress.STEP == 0) {
                  progress.at("versions", done);
                }
              });
      writeBook(takeover, book, own, tally.hasOwnVersion());
      target.set(Setting.TRIGGERS, true);
      tally.summarize();
      leftBehind(source);
      return new Contents(own, tables, objects.collated(), plain, book, versions, tally.ownRows());
    } catch (SchemaRefused e) {
      throw new ImportRefused(
          "a table cannot be replicated: "
              + e.getMessage()
              + ". Change it in Corrosion first, or import a copy that was changed");
    }
  }

  private static void writeBook(
      MetadataImporter takeover, SourceBook book, ActorId own, boolean hasOwnVersion) {
    for (ActorId actor : book.actors()) {
      DbVersion head = book.head(actor);
      if (actor.equals(own) && hasOwnVersion) {
        head = head.next();
      }
      if (head.value() > 0) {
        takeover.saveActorVersions(actor, head, book.gaps(actor));
      }
    }
    if (hasOwnVersion && !book.actors().contains(own)) {
      takeover.saveActorVersions(own, new DbVersion(1), book.gaps(own));
    }
  }

  /// What has no place here, and what that means for the operator.
  private void leftBehind(Source source) {
    String cluster = source.state("cluster_id");
    if (cluster != null && !cluster.equals("0")) {
      notes.add("the cluster id was " + cluster + "; it is not stored in the database here");
    }
    long members = source.count("__corro_members");
    if (members > 0) {
      notes.add(members + " members were known; name some of them in gossip.bootstrap");
    }
    if (!"1".equals(source.master("config.merge-equal-values"))) {
      notes.add(
          "merge-equal-values was not 1; here equal values are always settled by the "
              + "greater site, as with 1");
    }
  }

  private void check(Path building) {
    CheckReport report =
        DatabaseCheck.run(building, (stage, done) -> progress.at("check of " + stage, done));
    if (!report.isClean()) {
      throw new ImportRefused(
          "what was imported does not hold together, so it was thrown "
              + "away; please report this: "
              + report.findings().getFirst()
              + (report.findings().size() > 1 ? " (and more)" : ""));
    }
  }

  private static void publish(Path building, Path to) throws IOException {
    sync(building);
    try {
      Files.createLink(to, building); // unlike a move, it never replaces
    } catch (FileAlreadyExistsException e) {
      throw new ImportRefused(
          to + " has come into being meanwhile, and an import replaces " + "nothing");
    } catch (UnsupportedOperationException e) {
      Files.move(building, to); // neither, unless somebody makes the file this instant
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
