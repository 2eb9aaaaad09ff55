package dev.verdigris.wire;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.verify.CellState;
import dev.verdigris.verify.LogPosition;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.VerifyRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the row states and keys in the frames of a verification session.
final class RowStateCodec {
  private static final int DAMAGED = 1;
  private static final int HAS_SENTINEL = 2;

  private RowStateCodec() {}

  static void write(WireWriter out, List<RowState> rows) {
    var actors = new ActorTable();
    var names = new NameTable();
    var body = new WireWriter(256, WireFormat.SYNC_BYTES_MAX);
    body.count(rows.size(), VerifyRequest.KEYS_MAX, "rows");
    for (RowState row : rows) {
      int section = body.beginSection();
      writeRow(body, actors, names, row);
      body.endSection(section);
    }
    actors.write(out);
    names.write(out);
    out.append(body);
  }

  private static void writeRow(WireWriter out, ActorTable actors, NameTable names, RowState row) {
    writeKey(out, row.key());
    out.counter(row.causalLength(), "causal length");
    Stamp sentinel = row.sentinel();
    out.u8((row.isDamaged() ? DAMAGED : 0) | (sentinel != null ? HAS_SENTINEL : 0));
    if (sentinel != null) {
      writeStamp(out, actors, sentinel);
    }
    out.varint(row.cells().size());
    row.cells()
        .forEach((column, cell) -> {
          out.varint(names.numberOf(column));
          out.counter(cell.columnVersion(), "column version");
          writeStamp(out, actors, cell.stamp());
          ValueCodec.write(out, cell.value());
        });
    out.varint(row.positions().size());
    for (LogPosition position : row.positions()) {
      writeStamp(out, actors, position.stamp());
      out.fixed64(position.timestamp().ntp64());
      out.counter(position.seq().value(), "sequence number");
      out.counter(position.lastSeq().value(), "last sequence number");
    }
  }

  private static void writeStamp(WireWriter out, ActorTable actors, Stamp stamp) {
    out.varint(actors.numberOf(stamp.site()));
    out.counter(stamp.version().value(), "version");
  }

  static List<RowState> read(WireReader in) throws MalformedMessageException {
    ActorId[] actors = ActorTable.read(in, WireFormat.ACTORS_PER_STATE_MAX);
    String[] names = NameTable.read(in);
    var rows = new ArrayList<RowState>();
    for (int left = in.count(VerifyRequest.KEYS_MAX, 1, "rows"); left > 0; left--) {
      int outer = in.enterSection("row");
      rows.add(readRow(in, actors, names));
      in.leaveSection(outer);
    }
    return rows;
  }

  private static RowState readRow(WireReader in, ActorId[] actors, String[] names)
      throws MalformedMessageException {
    PackedKey key = readKey(in);
    long causalLength = in.counter("causal length");
    int flags = in.u8("row flags");
    Stamp sentinel = (flags & HAS_SENTINEL) != 0 ? readStamp(in, actors) : null;
    var cells = new TreeMap<String, CellState>();
    for (int left = in.count(names.length, 1, "cells"); left > 0; left--) {
      long name = in.counter("name index");
      if (name >= names.length) {
        throw new MalformedMessageException("name index", name);
      }
      cells.put(
          names[(int) name],
          new CellState(in.counter("column version"), readStamp(in, actors), ValueCodec.read(in)));
    }
    var positions = new ArrayList<LogPosition>();
    for (int left = in.count(cells.size() + 1, Long.BYTES, "log positions"); left > 0; left--) {
      positions.add(
          new LogPosition(
              readStamp(in, actors),
              new Timestamp(in.fixed64("timestamp")),
              new Seq(in.counter("sequence number")),
              new Seq(in.counter("last sequence number"))));
    }
    return new RowState(key, causalLength, sentinel, cells, (flags & DAMAGED) != 0, positions);
  }

  private static Stamp readStamp(WireReader in, ActorId[] actors) throws MalformedMessageException {
    return new Stamp(ActorTable.readReference(in, actors), new DbVersion(in.counter("version")));
  }

  /// Writes a missing key as zero bytes.
  static void writeKey(WireWriter out, @Nullable PackedKey key) {
    out.lengthAndBytes(
        key == null ? new byte[0] : key.bytes(), WireFormat.KEY_BYTES_MAX, "key bytes");
  }

  static PackedKey readKey(WireReader in) throws MalformedMessageException {
    PackedKey key = readOptionalKey(in);
    if (key == null) {
      throw new MalformedMessageException("empty key");
    }
    return key;
  }

  static @Nullable PackedKey readOptionalKey(WireReader in) throws MalformedMessageException {
    var key = new PackedKey(in.lengthAndBytes(WireFormat.KEY_BYTES_MAX, "key bytes"));
    if (key.bytes().length == 0) {
      return null;
    }
    key.requireWellFormed();
    return key;
  }
}
