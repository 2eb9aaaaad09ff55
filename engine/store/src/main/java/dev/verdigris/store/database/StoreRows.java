package dev.verdigris.store.database;

import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.reader.ReadService;
import dev.verdigris.store.writer.ClusterWrites;
import dev.verdigris.store.writer.Writer;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.verify.TableRef;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Runs the local steps of a comparison of keys on the threads of a [Store]. The methods block.
final class StoreRows implements LocalRows {
  private final Writer writer;
  private final ClusterWrites writes;
  private final ReadService reads;

  StoreRows(Writer writer, ClusterWrites writes, ReadService reads) {
    this.writer = writer;
    this.writes = writes;
    this.reads = reads;
  }

  @Override
  public List<TableRef> begin(
      InitialLengths lengths, Timestamp lamportTime, SortedMap<ActorId, RangeSet> missing) {
    return writer.callLocal(
        Deadline.NONE,
        replica -> replica.tombstones().beginComparison(lengths, lamportTime, missing));
  }

  @Override
  public LocalRows.Page read(
      TableRef table, @Nullable PackedKey after, long lengthBelow, int rowsMax) {
    return reads.readContent(content -> content.readKeys(table, after, lengthBelow, rowsMax));
  }

  @Override
  public LocalRows.Outcome resolve(List<Finding> findings) {
    return writes.resolveAbsent(findings);
  }

  @Override
  public void finish(GcHorizon horizon) {
    writer.runLocal(replica -> replica.tombstones().finishComparison(horizon));
  }
}
