package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows of which a batch of versions has changed something, once for each version that did.
///
/// Memory is kept for a limited number. Those of a version that has more are read again from the
/// version log, which lists the same rows.
public final class MergedRows {
  /// For the rows that are in memory, and as much for those that are read again at a time.
  static final int BYTES_MAX = 4 << 20;

  private static final int BYTES_BESIDE_KEY = 64;

  private record Logged(long site, long version) {}

  private final VersionLog log;
  private final Tables tables;
  private final List<RowKey> listed = new ArrayList<>();
  private final List<Logged> logged = new ArrayList<>();
  private final Set<String> tableNames = new HashSet<>();
  private long listedBytes;
  private long count;

  // Of the version under way.
  private int listedBefore;
  private long versionBytes;
  private long versionCount;

  MergedRows(VersionLog log, Tables tables) {
    this.log = log;
    this.tables = tables;
  }

  /// Notes a row of the version under way.
  void add(ReplicatedTable table, PackedKey key) {
    tableNames.add(table.name());
    versionCount++;
    versionBytes += bytesOf(key.bytes());
    if (isListed()) {
      listed.add(new RowKey(table.name(), key));
    }
  }

  /// The version under way is merged, and in the log.
  void keepVersion(long site, long version) {
    count += versionCount;
    if (isListed()) {
      listedBytes += versionBytes;
      listedBefore = listed.size();
    } else {
      logged.add(new Logged(site, version));
    }
    dropVersion();
  }

  /// Forgets the rows of the version under way.
  void dropVersion() {
    listed.subList(listedBefore, listed.size()).clear();
    versionBytes = 0;
    versionCount = 0;
  }

  private boolean isListed() {
    return listedBytes + versionBytes <= BYTES_MAX;
  }

  private static int bytesOf(byte[] key) {
    return BYTES_BESIDE_KEY + key.length;
  }

  /// Notes rows that have changed in consequence, between two versions.
  public void addAll(List<RowKey> rows) {
    rows.forEach(row -> tableNames.add(row.table()));
    listed.addAll(rows);
    listedBefore = listed.size();
    count += rows.size();
  }

  public long count() {
    return count;
  }

  /// The names of the rows' tables, and perhaps of others that a version undone had written to.
  public Set<String> tables() {
    return tableNames;
  }

  /// Shows all, some at a time, within the transaction that has merged them. No statement is open
  /// meanwhile.
  public void forEachPart(Consumer<List<RowKey>> visitor) {
    visitor.accept(listed);
    for (Logged version : logged) {
      Seq from = Seq.ZERO;
      while (from != null) {
        var part = new Part();
        log.visit(version.site(), version.version(), from, part);
        visitor.accept(part.rows);
        from = part.next;
      }
    }
  }

  private final class Part implements VersionLog.EntryVisitor {
    private final List<RowKey> rows = new ArrayList<>();
    private long bytes;
    private Seq last = Seq.ZERO;

    /// Where the next part begins, if there is one.
    private @Nullable Seq next;

    @Override
    public boolean visit(VersionLog.Entry entry) {
      if (bytes >= BYTES_MAX && entry.seq().isAfter(last)) {
        next = entry.seq();
        return false;
      }
      last = entry.seq();
      ReplicatedTable table = tables.byId(entry.table());
      if (table.isPresent()) {
        rows.add(new RowKey(table.name(), new PackedKey(entry.key())));
        bytes += bytesOf(entry.key());
      }
      return true;
    }
  }
}
