package dev.verdigris.importer;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import java.util.ArrayList;
import java.util.List;

/// Collects the counters and notes of an import, and allocates sequence numbers in the import
/// version: the local version that receives writes with no other author.
final class ImportTally {
  /// The maximum number of per-row notes.
  private static final int NOTES_MAX = 100;

  /// The maximum number of oversized rows listed in the error message.
  private static final int TOO_LARGE_SHOWN_MAX = 10;

  private static final int SHOWN_CHARS_MAX = 200;

  private final SourceVersionVector versionVector;
  private final ActorId owner;
  private final Timestamp now;
  private final ImportProgress progress;
  private final List<String> notes;
  private final List<String> tooLarge = new ArrayList<>();
  private long notesDropped;
  private long tooLargeCount;
  private long rows;
  private long reattributedRows;
  private long importSeqCount;
  private long unnormalizedKeys;
  private long withoutKey;
  private long withoutVersion;
  private long withColumnVersionZero;

  ImportTally(
      SourceVersionVector versionVector,
      ActorId owner,
      Timestamp now,
      ImportProgress progress,
      List<String> notes) {
    this.versionVector = versionVector;
    this.owner = owner;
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

  /// Returns the stamp of the import version.
  Stamp importVersion() {
    return new Stamp(owner, versionVector.head(owner).next());
  }

  /// Allocates the next sequence number in the import version.
  long nextImportSeq() {
    return importSeqCount++;
  }

  /// Returns whether the import version contains any write.
  boolean hasImportVersion() {
    return importSeqCount > 0;
  }

  /// Counts a row that is attributed to the import version.
  void countReattributedRow() {
    reattributedRows++;
  }

  long reattributedRows() {
    return reattributedRows;
  }

  /// Counts a key whose text differs from its normalized form.
  void countUnnormalizedKey() {
    unnormalizedKeys++;
  }

  void countRow() {
    if (++rows % ImportProgress.STEP == 0) {
      progress.report("rows", rows);
    }
  }

  void addNote(String note) {
    if (notes.size() < NOTES_MAX) {
      notes.add(note);
    } else {
      notesDropped++;
    }
  }

  void countClockWithoutKey() {
    withoutKey++;
  }

  void countClockWithoutVersion() {
    withoutVersion++;
  }

  void countColumnVersionZero() {
    withColumnVersionZero++;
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
    if (notesDropped > 0) {
      notes.add(notesDropped + " more similar notes were omitted");
    }
    addCountNote(withoutKey, "clocks were skipped because cr-sqlite does not list their keys");
    addCountNote(
        withoutVersion,
        "clocks refer to a version that was not applied; the values are kept, and any later write"
            + " replaces them");
    addCountNote(
        withColumnVersionZero,
        "values from before a row was deleted and reinserted (column version 0) are kept without a"
            + " clock");
    addCountNote(reattributedRows, "rows had no usable clock and are now attributed to this node");
    addCountNote(
        unnormalizedKeys,
        "keys have uppercase letters or trailing spaces; their original text is sent to peers as a"
            + " change by this node");
  }

  private void addCountNote(long count, String description) {
    if (count > 0) {
      notes.add(count + " " + description);
    }
  }

  static String truncate(String text) {
    return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "…";
  }
}
