package dev.verdigris.console;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.model.Timestamp;
import dev.verdigris.store.RowBlame;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The last write to each cell of a row, or the write that deleted it.
record BlameView(@Nullable Write deletion, List<Cell> cells) implements AdminReply {
  static BlameView of(RowBlame row) {
    return new BlameView(Write.of(row.deletion()), row.cells().stream().map(Cell::of).toList());
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("deleted_by", deletion);
    json.put("cells", cells);
  }

  record Cell(String column, long columnVersion, @Nullable Write write) implements AdminReply {
    static Cell of(RowBlame.Cell cell) {
      return new Cell(cell.column(), cell.columnVersion(), Write.of(cell.write()));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("column", column);
      json.put("column_version", columnVersion);
      json.put("written_by", write);
    }
  }

  record Write(
      String actor, boolean isLocal, @Nullable String address, long version, @Nullable String time)
      implements AdminReply {
    static @Nullable Write of(RowBlame.@Nullable Write write) {
      if (write == null) {
        return null;
      }
      Timestamp time = write.time();
      return new Write(
          write.actor().toUuidString(),
          write.isLocal(),
          write.address(),
          write.version(),
          time == null ? null : Instant.ofEpochMilli(time.unixMillis()).toString());
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("actor_id", actor);
      json.put("local", isLocal);
      json.put("address", address);
      json.put("version", version);
      json.put("time", time);
    }
  }
}
