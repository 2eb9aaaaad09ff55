package dev.verdigris.wire;

import dev.verdigris.model.Change;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import java.util.List;

/// Encodes and decodes changes, grouped by row.
///
/// Consecutive changes with the same table, key, sequence number and causal length share one row
/// header. Changes in any other order each get their own header, so every list round-trips
/// unchanged.
final class RowCodec {
  /// The column code of an ordinary sentinel, whose value is NULL and whose column version is the
  /// causal length. The column with name index n has code n + 1.
  private static final int PLAIN_SENTINEL = 0;

  /// The minimum size of a change, which is that of an ordinary sentinel.
  private static final int CELL_BYTES_MIN = 1;

  private RowCodec() {}

  /// @param seqBase the expected first sequence number; numbers are encoded as differences from the
  ///     expected one
  static void write(WireWriter out, NameTable names, List<Change> changes, long seqBase) {
    int start = out.size();
    int count = changes.size();
    out.count(count, WireFormat.CHANGES_PER_CHANGESET_MAX, "changes");
    long seqExpected = seqBase;
    for (int i = 0; i < count; ) {
      Change first = changes.get(i);
      int end = i + 1;
      while (end < count && sameRow(first, changes.get(end))) {
        end++;
      }
      writeRowHeader(out, names, first, seqExpected);
      out.varint(end - i);
      for (; i < end; i++) {
        writeCell(out, names, changes.get(i));
      }
      seqExpected = first.seq().value() + 1;
    }
    if (out.size() - start > WireFormat.CHANGES_BYTES_MAX) {
      throw new IllegalArgumentException(
          "changes exceed the limit of "
              + WireFormat.CHANGES_BYTES_MAX
              + " bytes: "
              + (out.size() - start));
    }
  }

  private static boolean sameRow(Change a, Change b) {
    return a.seq().value() == b.seq().value()
        && a.causalLength() == b.causalLength()
        && a.table().equals(b.table())
        && (a.key() == b.key() || a.key().equals(b.key()));
  }

  private static void writeRowHeader(
      WireWriter out, NameTable names, Change row, long seqExpected) {
    long seq = row.seq().value();
    if (seq > WireFormat.COUNTER_MAX) {
      throw new IllegalArgumentException("sequence number exceeds the wire format limit: " + seq);
    }
    out.varint(names.numberOf(row.table()));
    out.lengthAndBytes(row.key().bytes(), WireFormat.KEY_BYTES_MAX, "key bytes");
    out.signed(seq - seqExpected);
    out.counter(row.causalLength(), "causal length");
  }

  private static void writeCell(WireWriter out, NameTable names, Change change) {
    if (isPlainSentinel(change)) {
      out.varint(PLAIN_SENTINEL);
      return;
    }
    out.varint(names.numberOf(change.column()) + 1L);
    out.counter(change.columnVersion(), "column version");
    ValueCodec.write(out, change.value());
  }

  private static boolean isPlainSentinel(Change change) {
    return change.isRow()
        && change.columnVersion() == change.causalLength()
        && change.value() instanceof SqlValue.Null;
  }

  /// Returns the size of a change that has its own row header, excluding names.
  static int sizeOf(Change change) {
    int key = change.key().bytes().length;
    // Assumes the widest name indexes, and the largest sequence difference (from an expected 0).
    int reference = WireWriter.sizeOf(WireFormat.NAMES_PER_MESSAGE_MAX);
    int head =
        reference
            + WireWriter.sizeOf(key)
            + key
            + WireWriter.sizeOf(change.seq().value() << 1)
            + WireWriter.sizeOf(change.causalLength())
            + 1;
    return head
        + reference
        + WireWriter.sizeOf(change.columnVersion())
        + ValueCodec.sizeOf(change.value());
  }

  static List<Change> read(WireReader in, String[] names, long seqBase)
      throws MalformedMessageException {
    int start = in.remaining();
    int count = in.count(WireFormat.CHANGES_PER_CHANGESET_MAX, CELL_BYTES_MIN, "changes");
    var changes = new Change[count];
    long seqExpected = seqBase;
    for (int i = 0; i < count; ) {
      String table = name(in.varint("table"), names);
      var key = new PackedKey(in.lengthAndBytes(WireFormat.KEY_BYTES_MAX, "key bytes"));
      key.requireWellFormed();
      long seq = seqExpected + in.signed("sequence number");
      if (seq < 0 || seq > WireFormat.COUNTER_MAX) {
        throw new MalformedMessageException("sequence number", seq);
      }
      seqExpected = seq + 1;
      long causalLength = in.counter("causal length");
      int cells = in.count(count - i, CELL_BYTES_MIN, "cells");
      if (cells == 0) {
        throw new MalformedMessageException("row without cells");
      }
      var position = new Seq(seq);
      for (int end = i + cells; i < end; i++) {
        changes[i] = readCell(in, names, table, key, causalLength, position);
      }
    }
    if (start - in.remaining() > WireFormat.CHANGES_BYTES_MAX) {
      throw new MalformedMessageException("size of changes", start - in.remaining());
    }
    return List.of(changes);
  }

  private static Change readCell(
      WireReader in, String[] names, String table, PackedKey key, long causalLength, Seq seq)
      throws MalformedMessageException {
    long column = in.varint("column");
    if (column == PLAIN_SENTINEL) {
      return new Change(table, key, Change.ROW, SqlValue.NULL, causalLength, causalLength, seq);
    }
    String name = name(column - 1, names);
    long columnVersion = in.counter("column version");
    return new Change(table, key, name, ValueCodec.read(in), columnVersion, causalLength, seq);
  }

  private static String name(long number, String[] names) throws MalformedMessageException {
    if (number < 0 || number >= names.length) {
      throw new MalformedMessageException("name index", number);
    }
    return names[(int) number];
  }
}
