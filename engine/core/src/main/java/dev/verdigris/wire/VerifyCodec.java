package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.verify.KeyRange;
import dev.verdigris.verify.LiveKey;
import dev.verdigris.verify.MergedVersions;
import dev.verdigris.verify.RowRepair;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import dev.verdigris.verify.VerifyResponse.Cause;
import dev.verdigris.verify.VerifyResponse.RepairResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the frames of a verification session.
public final class VerifyCodec {
  /// The digest in a sync `Start` that opens a verification session instead: "VERIFY01" in ASCII.
  public static final long START_DIGEST = 0x5645_5249_4659_3031L;

  private static final int REQUEST = 30;
  private static final int RESPONSE = 31;

  // The operations. A response has the number of its request.
  private static final int FAILED = 0;
  private static final int TABLES = 1;
  private static final int DIGEST = 2;
  private static final int ROW_HASHES = 3;
  private static final int FETCH = 4;
  private static final int REPAIR = 5;
  private static final int RECHECK = 6;
  private static final int COLLECTED = 7;
  private static final int ABSENT = 8;

  private static final List<Cause> CAUSES =
      List.of(Cause.ERROR, Cause.REJECTED, Cause.UNREACHABLE, Cause.UNSUPPORTED);
  private static final List<RepairResult> RESULTS =
      List.of(RepairResult.FAILED, RepairResult.WRITTEN, RepairResult.OUTDATED);

  private static final int CAPACITY_BYTES = 256;
  private static final int DETAIL_CHARS_MAX = 500;

  private VerifyCodec() {}

  /// @throws IllegalArgumentException if the request exceeds a limit of [WireFormat]
  public static byte[] encode(VerifyRequest request) {
    var out = new WireWriter(CAPACITY_BYTES, WireFormat.SYNC_BYTES_MAX);
    out.u8(REQUEST);
    switch (request) {
      case VerifyRequest.ListTables() -> out.u8(TABLES);
      case VerifyRequest.Digest(
              var table,
              var range,
              var rowsMax,
              var buckets,
              var tombstonesAbove) -> {
        out.u8(DIGEST);
        writeScan(out, table, range, rowsMax);
        out.count(buckets, VerifyRequest.BUCKETS_MAX, "buckets");
        writeTombstonesAbove(out, tombstonesAbove);
      }
      case VerifyRequest.ListRows(
              var table,
              var range,
              var rowsMax,
              var selected,
              var tombstonesAbove) -> {
        out.u8(ROW_HASHES);
        writeScan(out, table, range, rowsMax);
        SyncStateCodec.writeRanges(out, selected);
        writeTombstonesAbove(out, tombstonesAbove);
      }
      case VerifyRequest.Fetch(var table, var keys, var withPositions) -> {
        out.u8(FETCH);
        writeKeys(out, table, keys);
        out.u8(withPositions ? 1 : 0);
      }
      case VerifyRequest.Repair(var table, var repairs) -> {
        out.u8(REPAIR);
        writeTable(out, table);
        RowStateCodec.write(out, repairs.stream().map(RowRepair::target).toList());
        repairs.forEach(repair -> out.fixed64(repair.expected()));
      }
      case VerifyRequest.Recheck(var table, var keys) -> {
        out.u8(RECHECK);
        writeKeys(out, table, keys);
      }
      case VerifyRequest.ListCollected() -> out.u8(COLLECTED);
      case VerifyRequest.FindAbsent(var table, var rows, var writers) -> {
        out.u8(ABSENT);
        writeTable(out, table);
        KeyComparisonCodec.writeRows(out, rows);
        KeyComparisonCodec.writeWriters(out, writers);
      }
    }
    return out.toBytes();
  }

  /// @throws IllegalArgumentException if the response exceeds a limit of [WireFormat]
  public static byte[] encode(VerifyResponse response) {
    var out = new WireWriter(CAPACITY_BYTES, WireFormat.SYNC_BYTES_MAX);
    out.u8(RESPONSE);
    switch (response) {
      case VerifyResponse.Failed(var cause, var detail) -> {
        out.u8(FAILED);
        out.u8(CAUSES.indexOf(cause));
        writeText(
            out,
            detail.substring(0, Math.min(detail.length(), DETAIL_CHARS_MAX)),
            4 * DETAIL_CHARS_MAX);
      }
      case VerifyResponse.TableList(var tables, var lengths) -> {
        out.u8(TABLES);
        out.count(tables.size(), WireFormat.NAMES_PER_MESSAGE_MAX, "tables");
        tables.forEach(table -> writeTable(out, table));
        if (lengths != null) {
          KeyComparisonCodec.writeLengths(out, lengths);
        }
      }
      case VerifyResponse.Sums(var rows, var stoppedAt, var sums) -> {
        out.u8(DIGEST);
        out.counter(rows, "rows");
        RowStateCodec.writeKey(out, stoppedAt);
        out.count(sums.size(), VerifyRequest.BUCKETS_MAX, "sums");
        sums.forEach(out::fixed64);
      }
      case VerifyResponse.RowHashes(var hashes) -> {
        out.u8(ROW_HASHES);
        out.count(hashes.size(), 2 * VerifyRequest.SCAN_ROWS_MAX, "row hashes");
        hashes.forEach((key, hash) -> {
          RowStateCodec.writeKey(out, key);
          out.fixed64(hash);
        });
      }
      case VerifyResponse.Rows(
              var versions,
              var initialCausalLength,
              var rows,
              var dropped,
              var backlog) -> {
        out.u8(FETCH);
        writeVersions(out, versions);
        out.counter(initialCausalLength, "initial causal length");
        RowStateCodec.write(out, rows);
        if (!dropped.isEmpty() || backlog != 0) {
          out.varint(dropped.size());
          dropped.forEach(column -> writeText(out, column, WireFormat.NAME_BYTES_MAX));
        }
        if (backlog != 0) {
          out.fixed64(backlog);
        }
      }
      case VerifyResponse.Repaired(var results) -> {
        out.u8(REPAIR);
        out.count(results.size(), VerifyRequest.KEYS_MAX, "results");
        results.forEach(result -> out.u8(RESULTS.indexOf(result)));
      }
      case VerifyResponse.Accepted() -> out.u8(RECHECK);
      case VerifyResponse.Collected(var replica, var lengths, var lamportTime) -> {
        out.u8(COLLECTED);
        SwimCodec.writeActor(out, replica);
        KeyComparisonCodec.writeLengths(out, lengths);
        if (!lamportTime.equals(Timestamp.ZERO)) {
          out.fixed64(lamportTime.ntp64());
        }
      }
      case VerifyResponse.Absent(var rows, var versions, var epochs) -> {
        out.u8(ABSENT);
        KeyComparisonCodec.writeRows(out, rows);
        writeVersions(out, versions);
        EpochCodec.writeWithActors(out, epochs);
      }
    }
    return out.toBytes();
  }

  /// @throws MalformedMessageException if the frame is not valid in any version of the format
  public static Decoded<VerifyRequest> decodeRequest(byte[] frame)
      throws MalformedMessageException {
    MessageCodec.checkFrameSize(frame, WireFormat.SYNC_BYTES_MAX);
    var in = new WireReader(frame);
    int kind = in.u8("kind");
    VerifyRequest request = kind == REQUEST ? readRequest(in) : null;
    return request == null ? new Decoded.Unknown<>(kind) : new Decoded.Known<>(request, 0);
  }

  /// @throws MalformedMessageException if the frame is not valid in any version of the format
  public static Decoded<VerifyResponse> decodeResponse(byte[] frame)
      throws MalformedMessageException {
    MessageCodec.checkFrameSize(frame, WireFormat.SYNC_BYTES_MAX);
    var in = new WireReader(frame);
    int kind = in.u8("kind");
    VerifyResponse response = kind == RESPONSE ? readResponse(in) : null;
    return response == null ? new Decoded.Unknown<>(kind) : new Decoded.Known<>(response, 0);
  }

  private static @Nullable VerifyRequest readRequest(WireReader in)
      throws MalformedMessageException {
    return switch (in.u8("operation")) {
      case TABLES -> new VerifyRequest.ListTables();
      case DIGEST -> {
        TableRef table = readTable(in);
        yield new VerifyRequest.Digest(
            table,
            readRange(in, table),
            readPositive(in, VerifyRequest.SCAN_ROWS_MAX, "row limit"),
            readPositive(in, VerifyRequest.BUCKETS_MAX, "buckets"),
            readTombstonesAbove(in));
      }
      case ROW_HASHES -> {
        TableRef table = readTable(in);
        yield new VerifyRequest.ListRows(
            table,
            readRange(in, table),
            readPositive(in, VerifyRequest.SCAN_ROWS_MAX, "row limit"),
            SyncStateCodec.readRanges(in, "buckets"),
            readTombstonesAbove(in));
      }
      case FETCH -> {
        TableRef table = readTable(in);
        yield new VerifyRequest.Fetch(table, readKeys(in, table), in.u8("flags") % 2 == 1);
      }
      case REPAIR -> {
        TableRef table = readTable(in);
        var repairs = new ArrayList<RowRepair>();
        for (RowState target : RowStateCodec.read(in)) {
          requireKeyOf(table, target.key());
          repairs.add(new RowRepair(in.fixed64("fingerprint"), target));
        }
        yield new VerifyRequest.Repair(table, repairs);
      }
      case RECHECK -> {
        TableRef table = readTable(in);
        yield new VerifyRequest.Recheck(table, readKeys(in, table));
      }
      case COLLECTED -> new VerifyRequest.ListCollected();
      case ABSENT -> {
        TableRef table = readTable(in);
        List<LiveKey> rows = KeyComparisonCodec.readRows(in);
        for (LiveKey row : rows) {
          requireKeyOf(table, row.key());
        }
        yield new VerifyRequest.FindAbsent(table, rows, KeyComparisonCodec.readWriters(in));
      }
      default -> null;
    };
  }

  private static @Nullable VerifyResponse readResponse(WireReader in)
      throws MalformedMessageException {
    return switch (in.u8("operation")) {
      case FAILED ->
          new VerifyResponse.Failed(
              readCode(in, CAUSES, "cause"), readText(in, 4 * DETAIL_CHARS_MAX));
      case TABLES -> {
        var tables = new ArrayList<TableRef>();
        for (int left = in.count(WireFormat.NAMES_PER_MESSAGE_MAX, 2, "tables"); left > 0; left--) {
          tables.add(readTable(in));
        }
        yield new VerifyResponse.TableList(
            tables, in.remaining() > 0 ? KeyComparisonCodec.readLengths(in) : null);
      }
      case DIGEST -> {
        long rows = in.counter("rows");
        PackedKey stoppedAt = RowStateCodec.readOptionalKey(in);
        var sums = new ArrayList<Long>();
        for (int left = in.count(VerifyRequest.BUCKETS_MAX, Long.BYTES, "sums"); left > 0; left--) {
          sums.add(in.fixed64("sum"));
        }
        yield new VerifyResponse.Sums(rows, stoppedAt, sums);
      }
      case ROW_HASHES -> {
        var hashes = new TreeMap<PackedKey, Long>();
        for (int left = in.count(2 * VerifyRequest.SCAN_ROWS_MAX, Long.BYTES, "row hashes");
            left > 0;
            left--) {
          hashes.put(RowStateCodec.readKey(in), in.fixed64("row hash"));
        }
        yield new VerifyResponse.RowHashes(hashes);
      }
      case FETCH ->
          new VerifyResponse.Rows(
              readVersions(in),
              in.counter("initial causal length"),
              RowStateCodec.read(in),
              readDroppedColumns(in),
              in.remaining() >= Long.BYTES ? in.fixed64("deletion backlog") : 0);
      case REPAIR -> {
        var results = new ArrayList<RepairResult>();
        for (int left = in.count(VerifyRequest.KEYS_MAX, 1, "results"); left > 0; left--) {
          results.add(readCode(in, RESULTS, "result"));
        }
        yield new VerifyResponse.Repaired(results);
      }
      case RECHECK -> new VerifyResponse.Accepted();
      case COLLECTED ->
          new VerifyResponse.Collected(
              SwimCodec.readActor(in),
              KeyComparisonCodec.readLengths(in),
              in.remaining() >= Long.BYTES
                  ? new Timestamp(in.fixed64("Lamport time"))
                  : Timestamp.ZERO);
      case ABSENT ->
          new VerifyResponse.Absent(
              KeyComparisonCodec.readRows(in), readVersions(in), EpochCodec.readWithActors(in));
      default -> null;
    };
  }

  private static List<String> readDroppedColumns(WireReader in) throws MalformedMessageException {
    var columns = new ArrayList<String>();
    int count = in.remaining() == 0 ? 0 : in.count(Integer.MAX_VALUE, 1, "dropped columns");
    while (columns.size() < count) {
      columns.add(readText(in, WireFormat.NAME_BYTES_MAX));
    }
    return columns;
  }

  /// Reads an unknown code as the first one.
  private static <T> T readCode(WireReader in, List<T> codes, String field)
      throws MalformedMessageException {
    int code = in.u8(field);
    return codes.get(code < codes.size() ? code : 0);
  }

  private static void writeTombstonesAbove(WireWriter out, long causalLength) {
    if (causalLength != VerifyRequest.NO_TOMBSTONES) {
      out.counter(causalLength, "causal length");
    }
  }

  private static long readTombstonesAbove(WireReader in) throws MalformedMessageException {
    return in.remaining() > 0 ? in.counter("causal length") : VerifyRequest.NO_TOMBSTONES;
  }

  private static void writeScan(WireWriter out, TableRef table, KeyRange range, int rowsMax) {
    writeTable(out, table);
    RowStateCodec.writeKey(out, range.after());
    RowStateCodec.writeKey(out, range.until());
    out.count(rowsMax, VerifyRequest.SCAN_ROWS_MAX, "rows of a scan");
  }

  private static KeyRange readRange(WireReader in, TableRef table)
      throws MalformedMessageException {
    var range = new KeyRange(RowStateCodec.readOptionalKey(in), RowStateCodec.readOptionalKey(in));
    requireKeyOf(table, range.after());
    requireKeyOf(table, range.until());
    return range;
  }

  private static void writeKeys(WireWriter out, TableRef table, List<PackedKey> keys) {
    writeTable(out, table);
    out.count(keys.size(), VerifyRequest.KEYS_MAX, "keys");
    keys.forEach(key -> RowStateCodec.writeKey(out, key));
  }

  private static List<PackedKey> readKeys(WireReader in, TableRef table)
      throws MalformedMessageException {
    var keys = new ArrayList<PackedKey>();
    for (int left = in.count(VerifyRequest.KEYS_MAX, 2, "keys"); left > 0; left--) {
      keys.add(RowStateCodec.readKey(in));
      requireKeyOf(table, keys.getLast());
    }
    return keys;
  }

  private static void requireKeyOf(TableRef table, @Nullable PackedKey key)
      throws MalformedMessageException {
    if (key != null && key.valueCount() != table.keyColumns()) {
      throw new MalformedMessageException("number of values in a key", key.valueCount());
    }
  }

  private static void writeTable(WireWriter out, TableRef table) {
    writeText(out, table.name(), WireFormat.NAME_BYTES_MAX);
    out.count(table.keyColumns(), PackedKey.VALUES_MAX, "key columns");
  }

  private static TableRef readTable(WireReader in) throws MalformedMessageException {
    return new TableRef(
        NameTable.readName(in, 0), readPositive(in, PackedKey.VALUES_MAX, "key columns"));
  }

  private static void writeVersions(WireWriter out, MergedVersions versions) {
    out.count(versions.byActor().size(), WireFormat.ACTORS_PER_STATE_MAX, "actors");
    versions
        .byActor()
        .forEach((actor, merged) -> {
          SwimCodec.writeActor(out, actor);
          SyncStateCodec.writeRanges(out, merged);
        });
  }

  private static MergedVersions readVersions(WireReader in) throws MalformedMessageException {
    var byActor = new TreeMap<ActorId, RangeSet>();
    for (int left = in.count(WireFormat.ACTORS_PER_STATE_MAX, ActorId.BYTES, "actors");
        left > 0;
        left--) {
      byActor.put(SwimCodec.readActor(in), SyncStateCodec.readRanges(in, "versions"));
    }
    return new MergedVersions(byActor);
  }

  private static void writeText(WireWriter out, String text, int bytesMax) {
    out.lengthAndBytes(text.getBytes(StandardCharsets.UTF_8), bytesMax, "text bytes");
  }

  /// Replaces control characters, because the text ends up in logs and terminals.
  private static String readText(WireReader in, int bytesMax) throws MalformedMessageException {
    return in.text(bytesMax, "text bytes").replaceAll("\\p{Cc}", " ");
  }

  private static int readPositive(WireReader in, int max, String field)
      throws MalformedMessageException {
    long number = in.counter(field);
    if (number < 1 || number > max) {
      throw new MalformedMessageException(field, number);
    }
    return (int) number;
  }
}
