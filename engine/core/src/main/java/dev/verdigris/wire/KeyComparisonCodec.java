package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.verify.LiveKey;
import dev.verdigris.verify.VerifyRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Encodes and decodes the fields of the verification frames with which a stale node compares its keys.
final class KeyComparisonCodec {
  private KeyComparisonCodec() {}

  static void writeRows(WireWriter out, List<LiveKey> rows) {
    out.count(rows.size(), VerifyRequest.FindAbsent.ROWS_MAX, "rows");
    for (LiveKey row : rows) {
      RowStateCodec.writeKey(out, row.key());
      out.counter(row.causalLength(), "causal length");
    }
  }

  static List<LiveKey> readRows(WireReader in) throws MalformedMessageException {
    var rows = new ArrayList<LiveKey>();
    for (int left = in.count(VerifyRequest.FindAbsent.ROWS_MAX, 3, "rows"); left > 0; left--) {
      rows.add(new LiveKey(RowStateCodec.readKey(in), readOddLength(in)));
    }
    return rows;
  }

  static void writeWriters(WireWriter out, List<ActorId> writers) {
    out.count(writers.size(), VerifyRequest.FindAbsent.WRITERS_MAX, "writers");
    writers.forEach(writer -> SwimCodec.writeActor(out, writer));
  }

  static List<ActorId> readWriters(WireReader in) throws MalformedMessageException {
    return List.of(ActorTable.read(in, VerifyRequest.FindAbsent.WRITERS_MAX));
  }

  static void writeLengths(WireWriter out, InitialLengths lengths) {
    out.counter(lengths.base(), "causal length");
    out.varint(lengths.byTable().size());
    lengths
        .byTable()
        .forEach((table, length) -> {
          out.lengthAndBytes(
              table.getBytes(StandardCharsets.UTF_8), WireFormat.NAME_BYTES_MAX, "name bytes");
          out.counter(length, "causal length");
        });
  }

  static InitialLengths readLengths(WireReader in) throws MalformedMessageException {
    long base = readOddLength(in);
    var byTable = new TreeMap<String, Long>();
    for (int left = in.count(Integer.MAX_VALUE, 2, "tables"); left > 0; left--) {
      byTable.put(NameTable.readName(in, 0), readOddLength(in));
    }
    return new InitialLengths(base, byTable);
  }

  private static long readOddLength(WireReader in) throws MalformedMessageException {
    long length = in.counter("causal length");
    if (length % 2 == 0) {
      throw new MalformedMessageException("causal length of a live row", length);
    }
    return length;
  }
}
