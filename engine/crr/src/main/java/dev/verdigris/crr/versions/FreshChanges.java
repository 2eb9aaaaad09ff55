package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.wire.ChangesetCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads a small local version within the transaction that writes it. The modified rows are known
/// at that point, so neither the log nor the version vector is needed. The result equals what
/// [ChangesReader] would return right after the commit.
public final class FreshChanges {
  /// Reading delays the writer. Above this many rows, reading after the commit costs little more.
  static final int ROWS_MAX = 32;

  private final EngineSql sql;
  private final Tables tables;
  private final Map<Integer, StoredRows> rowsByTable = new HashMap<>();

  public FreshChanges(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  public Changeset.@Nullable Full read(
      ActorId self,
      DbVersion version,
      Timestamp timestamp,
      @Nullable CausalContext context,
      TouchedRows touched) {
    if (touched.count() > ROWS_MAX) {
      return null;
    }
    var changes = new ArrayList<Change>();
    int bytes = 0;
    for (int row = 0; row < touched.count(); row++) {
      var key =
          new PackedKey(
              Arrays.copyOfRange(touched.keyBytes(), touched.keyStart(row), touched.keyEnd(row)));
      List<Change> remaining =
          rows(touched.table(row)).changes(Sites.OWN, version.value(), key, new Seq(row));
      for (Change change : remaining) {
        bytes += ChangesetCodec.sizeOf(change);
      }
      if (bytes > Chunks.TARGET_BYTES) {
        return null;
      }
      changes.addAll(remaining);
    }
    var last = new Seq(touched.count() - 1L);
    return changes.isEmpty()
        ? null
        : new Changeset.Full(self, version, changes, SeqRange.upTo(last), last, timestamp, context);
  }

  /// The table descriptor is replaced after each schema change and whenever a peer sends an unknown
  /// column.
  private StoredRows rows(int id) {
    ReplicatedTable table = tables.byId(id);
    StoredRows cached = rowsByTable.get(id);
    if (cached == null || !cached.isFor(table)) {
      if (cached != null) {
        rowsByTable.clear(); // the schema has changed, and may have lost tables
      }
      cached = new StoredRows(sql, table);
      rowsByTable.put(id, cached);
    }
    return cached;
  }
}
