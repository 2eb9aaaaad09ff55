package dev.verdigris.importer;

import dev.verdigris.model.ActorId;
import java.util.List;

/// The result of an import.
///
/// @param actor the owner of the new database
/// @param isNewActor whether the actor ID was generated because the source had none
/// @param tables the replicated tables
/// @param localTables the number of local tables, which are copied unchanged
/// @param sites the number of known actors
/// @param versions the number of versions with surviving changes
/// @param missing the number of versions in gaps, which will be requested from peers
/// @param partials the number of partially received versions, whose rest will be requested from
///     peers
/// @param reattributedRows the number of rows without a usable clock, which are attributed to
///     new local versions
/// @param notes what was not imported, and why
public record ImportReport(
    ActorId actor,
    boolean isNewActor,
    List<Table> tables,
    long localTables,
    long sites,
    long versions,
    long missing,
    long partials,
    long reattributedRows,
    List<String> notes) {
  public ImportReport {
    tables = List.copyOf(tables);
    notes = List.copyOf(notes);
  }

  /// An imported table.
  ///
  /// @param tombstones the number of deleted rows whose clocks were kept
  public record Table(String name, long rows, long tombstones) {}

  public long rows() {
    return tables.stream().mapToLong(Table::rows).sum();
  }

  public long tombstones() {
    return tables.stream().mapToLong(Table::tombstones).sum();
  }
}
