package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.model.ActorId;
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

/// Reads a small version of our own within the transaction that writes it: its rows are at hand
/// then, and neither its log nor the book has to be asked. What comes out is what [ChangesReader]
/// would give right after the commit.
public final class FreshChanges {
  /// What is read holds the writer up; beyond this reading it back costs little more.
  static final int ROWS_MAX = 32;

  private final EngineSql sql;
  private final Tables tables;
  private final Map<Integer, StoredRows> rowsByTable = new HashMap<>();

  public FreshChanges(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  public Changeset.@Nullable Full read(
      ActorId self, DbVersion version, Timestamp timestamp, TouchedRows touched) {
    if (touched.count() > ROWS_MAX) {
      return null;
    }
    var changes = new ArrayList<Change>();
    int bytes = 0;
    for (int row = 0; row < touched.count(); row++) {
      var key =
          new PackedKey(
              Arrays.copyOfRange(touched.keyBytes(), touched.keyStart(row), touched.keyEnd(row)));
      List<Change> left =
          rows(touched.table(row)).changes(Sites.OWN, version.value(), key, new Seq(row));
      for (Change change : left) {
        bytes += ChangesetCodec.sizeOf(change);
      }
      if (bytes > Chunks.TARGET_BYTES) {
        return null;
      }
      changes.addAll(left);
    }
    var last = new Seq(touched.count() - 1L);
    return changes.isEmpty()
        ? null
        : new Changeset.Full(self, version, changes, SeqRange.upTo(last), last, timestamp);
  }

  /// A table is another one after each change of the schema, and after a peer has told of a
  /// column that the schema does not have.
  private StoredRows rows(int id) {
    ReplicatedTable table = tables.byId(id);
    StoredRows known = rowsByTable.get(id);
    if (known == null || !known.areOf(table)) {
      known = new StoredRows(sql, table);
      rowsByTable.put(id, known);
    }
    return known;
  }
}
