package dev.verdigris.importer;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import java.util.ArrayList;
import java.util.List;

/// Collects the counters and notes of an import, and allocates sequence numbers in the import
/// versions: the local versions that receive writes with no other author.
final class ImportTally {
  /// The maximum number of per-row notes.
  private static final int NOTES_MAX = 100;

  /// The maximum number of oversized rows listed in the error message.
  private static final int TOO_LARGE_SHOWN_MAX = 10;

  private static final int SHOWN_CHARS_MAX = 200;

  /// The size at which an import version is closed, because a peer merges each in one transaction.
  private static final long IMPORT_VERSION_SEQS = 10_000;

  private static final String ROWS = "rows";
  private static final String NEXT_SEQ = "next import seq";
  private static final String CLOSED_VERSIONS = "closed import versions";

  /// What is counted for a note, which is the count followed by the description.
  private enum Note {
    OMITTED("more similar notes were omitted"),
    DROPPED_COLUMN("clocks belong to dropped columns and were skipped"),
    WITHOUT_KEY("clocks were skipped because cr-sqlite does not list their keys"),
    WITHOUT_VERSION(
        "clocks refer to a version that was not applied; the values are kept, and any later write"
            + " replaces them"),
    COLUMN_VERSION_ZERO(
        "values from before a row was deleted and reinserted (column version 0) are kept without a"
            + " clock"),
    REATTRIBUTED("rows had no usable clock and are now attributed to this node"),
    UNNORMALIZED_KEY(
        "keys have uppercase letters or trailing spaces; their original text is sent to peers as a"
            + " change by this node");

    private final String description;

    Note(String description) {
      this.description = description;
    }
  }

  private final SourceVersionVector versionVector;
  private final ImportCheckpoint counters;
  private final Timestamp now;
  private final ImportProgress progress;
  private final List<String> notes;
  private final List<String> tooLarge = new ArrayList<>();
  private long tooLargeCount;

  ImportTally(
      SourceVersionVector versionVector,
      ImportCheckpoint counters,
      Timestamp now,
      ImportProgress progress,
      List<String> notes) {
    this.versionVector = versionVector;
    this.counters = counters;
    this.now = now;
    this.progress = progress;
    this.notes = notes;
  }

  SourceVersionVector versionVector() {
    return versionVector;
  }

  Timestamp now() {
    return now;
  }

  /// Returns the stamp of the current import version.
  Stamp importVersion() {
    ActorId owner = counters.owner();
    long previous = versionVector.head(owner).value() + counters.get(CLOSED_VERSIONS);
    return new Stamp(owner, new DbVersion(previous + 1));
  }

  /// Allocates the next sequence number in the import version.
  long nextImportSeq() {
    return counters.increment(NEXT_SEQ) - 1;
  }

  /// Returns the number of import versions that contain a write.
  long importVersionCount() {
    return counters.get(CLOSED_VERSIONS) + (counters.get(NEXT_SEQ) > 0 ? 1 : 0);
  }

  /// Counts a row that is attributed to the import version.
  void countReattributedRow() {
    counters.increment(Note.REATTRIBUTED.name());
  }

  long reattributedRows() {
    return counters.get(Note.REATTRIBUTED.name());
  }

  /// Counts a key whose text differs from its normalized form.
  void countUnnormalizedKey() {
    counters.increment(Note.UNNORMALIZED_KEY.name());
  }

  /// Reports the work of an earlier attempt, if there was one.
  void reportKeptRows() {
    if (counters.get(ROWS) > 0) {
      progress.report("rows kept from the last attempt", counters.get(ROWS));
    }
  }

  void countRow() {
    if (counters.get(NEXT_SEQ) >= IMPORT_VERSION_SEQS) {
      counters.increment(CLOSED_VERSIONS);
      counters.set(NEXT_SEQ, 0);
    }
    long rows = counters.increment(ROWS);
    if (rows % ImportProgress.STEP == 0) {
      progress.report(ROWS, rows);
    }
  }

  void addNote(String note) {
    if (notes.size() < NOTES_MAX) {
      notes.add(note);
    } else {
      counters.increment(Note.OMITTED.name());
    }
  }

  void countClockWithoutKey() {
    counters.increment(Note.WITHOUT_KEY.name());
  }

  void countClockOfDroppedColumn() {
    counters.increment(Note.DROPPED_COLUMN.name());
  }

  void countClockWithoutVersion() {
    counters.increment(Note.WITHOUT_VERSION.name());
  }

  void countColumnVersionZero() {
    counters.increment(Note.COLUMN_VERSION_ZERO.name());
  }

  void addTooLarge(String table, String key) {
    if (tooLarge.size() < TOO_LARGE_SHOWN_MAX) {
      tooLarge.add(Source.quoted(table) + " " + key);
    }
    tooLargeCount++;
  }

  /// Fails the import if any row was too large.
  ///
  /// @throws ImportException with a message that lists the first such rows
  void requireAllFit() {
    if (tooLargeCount > 0) {
      throw new ImportException(
          tooLargeCount
              + " rows are too large to be sent to peers (the limits are 8 MiB per row and 256 KiB"
              + " per key); shorten or delete them before the import: "
              + String.join("; ", tooLarge)
              + (tooLargeCount > tooLarge.size() ? "; …" : ""));
    }
  }

  /// Adds notes for the counters.
  void summarize() {
    for (Note note : Note.values()) {
      long count = counters.get(note.name());
      if (count > 0) {
        notes.add(count + " " + note.description);
      }
    }
  }

  static String truncate(String text) {
    return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "…";
  }
}
