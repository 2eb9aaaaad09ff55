package dev.verdigris.importer;

import dev.verdigris.crr.MetadataImporter;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Fills the new database with everything except partially received versions. Skips the steps that
/// an earlier attempt has completed.
final class DatabaseBuilder {
  private static final String LOCAL_TABLES = "local tables";
  private static final String VERSIONS = "versions";

  private final Source source;
  private final Connection target;
  private final ImportCheckpoint checkpoint;
  private final ImportProgress progress;
  private final List<String> notes;

  /// The contents of the new database.
  ///
  /// @param collated the tables whose keys have a collation
  record Contents(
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

  DatabaseBuilder(
      Source source,
      Connection target,
      ImportCheckpoint checkpoint,
      ImportProgress progress,
      List<String> notes) {
    this.source = source;
    this.target = target;
    this.checkpoint = checkpoint;
    this.progress = progress;
    this.notes = notes;
  }

  /// @param sites see [Source#sites]
  /// @param now the timestamp for writes that are attributed to this node
  Contents run(Map<Long, ActorId> sites, Timestamp now) {
    ActorId owner = checkpoint.owner();
    var objects = new SchemaCopy(source, target, notes);
    List<SourceTable> replicated = objects.replicated();
    SourceVersionVector versionVector =
        SourceVersionVector.read(
            source, sites, owner, replicated.stream().map(SourceTable::clock).toList(), notes);
    checkpoint.restoreNotes();
    var tally = new ImportTally(versionVector, checkpoint, now, progress, notes);
    tally.reportKeptRows();
    try (var importer = MetadataImporter.begin(target, owner, ImportCheckpoint.SCHEMA)) {
      target.set(Setting.TRIGGERS, false);
      checkpoint.once("schema", () -> createTables(objects, replicated, importer));
      var tables = new ArrayList<ImportReport.Table>();
      for (SourceTable table : replicated) {
        tables.add(importTable(table, importer, tally));
      }
      checkpoint.once(LOCAL_TABLES, () -> checkpoint.set(LOCAL_TABLES, objects.copyLocalTables()));
      checkpoint.once("indexes", objects::createDependentObjects);
      checkpoint.once(
          VERSIONS,
          () -> {
            writeLogs(importer);
            writeVersionVector(importer, versionVector, tally.importVersionCount());
            SourceMembership.copy(source, importer);
            tally.summarize();
            noteMergeRule();
          });
      target.set(Setting.TRIGGERS, true);
      checkpoint.finish();
      return new Contents(
          owner,
          tables,
          objects.collated(replicated),
          checkpoint.get(LOCAL_TABLES),
          versionVector,
          checkpoint.get(VERSIONS),
          tally.reattributedRows());
    } catch (SchemaException e) {
      throw new ImportException(
          "a table cannot be replicated: "
              + e.getMessage()
              + ". Change it in Corrosion first, or import a modified copy");
    }
  }

  private void createTables(
      SchemaCopy objects, List<SourceTable> tables, MetadataImporter importer) {
    for (String pragma : List.of("user_version", "application_id")) { // set by applications
      target.exec("PRAGMA " + pragma + " = " + source.queryLong("PRAGMA " + pragma));
    }
    tables.forEach(objects::createReplicated);
    importer.replicate(tables.stream().map(SourceTable::name).toList());
  }

  private ImportReport.Table importTable(
      SourceTable table, MetadataImporter importer, ImportTally tally) {
    progress.report("table " + table.name(), 0);
    try (var load =
        new TableImport(table, source, target, importer.rows(table.name()), tally, checkpoint)) {
      checkpoint.once("table " + table.name(), load::run);
      return load.report();
    }
  }

  private void writeLogs(MetadataImporter importer) {
    progress.report(VERSIONS, 0);
    long versions =
        importer.writeLogs(done -> {
          if (done % ImportProgress.STEP == 0) {
            progress.report(VERSIONS, done);
          }
        });
    checkpoint.set(VERSIONS, versions);
  }

  private void writeVersionVector(
      MetadataImporter importer, SourceVersionVector versionVector, long importVersions) {
    ActorId owner = checkpoint.owner();
    for (ActorId actor : versionVector.actors()) {
      long head = versionVector.head(actor).value() + (actor.equals(owner) ? importVersions : 0);
      if (head > 0) {
        importer.saveActorVersions(actor, new DbVersion(head), versionVector.gaps(actor));
      }
    }
    if (importVersions > 0 && !versionVector.actors().contains(owner)) {
      importer.saveActorVersions(owner, new DbVersion(importVersions), versionVector.gaps(owner));
    }
  }

  private void noteMergeRule() {
    if (!"1".equals(source.masterValue("config.merge-equal-values"))) {
      notes.add(
          "merge-equal-values was not 1; Verdigris always resolves equal values in favour of the"
              + " greater site ID, as that setting does");
    }
  }
}
