package dev.verdigris.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.verify.CellState;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.verify.KeyRange;
import dev.verdigris.verify.LiveKey;
import dev.verdigris.verify.LogPosition;
import dev.verdigris.verify.MergedVersions;
import dev.verdigris.verify.RowHash;
import dev.verdigris.verify.RowRepair;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Compares the frames of a verification session with their test vectors. Any difference is a change
/// of the wire format. `-Dgolden=write` rewrites the vectors.
class VerifyCodecTest {
  private static final Path VECTORS = Path.of("src/test/resources/wire-verify.txt");
  private static final TableRef TABLE = new TableRef("t", 1);
  private static final PackedKey KEY = PackedKey.pack(List.of(SqlValue.of(7)));
  private static final Stamp STAMP = new Stamp(new ActorId(1, 2), new DbVersion(3));
  private static final RowState ROW =
      new RowState(
          KEY,
          3,
          STAMP,
          new TreeMap<>(Map.of("a", new CellState(2, STAMP, SqlValue.of("x")))),
          false,
          List.of(new LogPosition(STAMP, new Timestamp(5L << 32), new Seq(1), new Seq(4))));

  private static Map<String, VerifyRequest> requests() {
    return new TreeMap<>(
        Map.of(
            "list-tables",
            new VerifyRequest.ListTables(),
            "digest",
            new VerifyRequest.Digest(
                TABLE, new KeyRange(KEY, null), 32_768, 1, VerifyRequest.NO_TOMBSTONES),
            "digest-with-tombstones",
            new VerifyRequest.Digest(TABLE, new KeyRange(KEY, null), 32_768, 1, 3),
            "list-rows",
            new VerifyRequest.ListRows(
                TABLE,
                new KeyRange(null, KEY),
                49_152,
                RangeSet.of(4, 5),
                VerifyRequest.NO_TOMBSTONES),
            "list-rows-with-tombstones",
            new VerifyRequest.ListRows(
                TABLE, new KeyRange(null, KEY), 49_152, RangeSet.of(4, 5), 3),
            "fetch",
            new VerifyRequest.Fetch(TABLE, List.of(KEY), true),
            "repair",
            new VerifyRequest.Repair(TABLE, List.of(new RowRepair(-2, ROW))),
            "list-collected",
            new VerifyRequest.ListCollected(),
            "find-absent",
            new VerifyRequest.FindAbsent(
                TABLE, List.of(new LiveKey(KEY, 3)), List.of(STAMP.site())),
            "recheck",
            new VerifyRequest.Recheck(TABLE, List.of(KEY))));
  }

  private static Map<String, VerifyResponse> responses() {
    var versions = new MergedVersions(new TreeMap<>(Map.of(STAMP.site(), RangeSet.of(1, 9))));
    var responses =
        new TreeMap<String, VerifyResponse>(
            Map.of(
                "accepted",
                new VerifyResponse.Accepted(),
                "failed",
                new VerifyResponse.Failed(VerifyResponse.Cause.REJECTED, "busy"),
                "table-list",
                new VerifyResponse.TableList(List.of(TABLE), null),
                "sums",
                new VerifyResponse.Sums(300, KEY, List.of(-1L)),
                "row-hashes",
                new VerifyResponse.RowHashes(new TreeMap<>(Map.of(KEY, 6L))),
                "rows",
                new VerifyResponse.Rows(
                    versions, 1, List.of(ROW, RowState.absent(KEY)), List.of(), 0),
                "rows-with-dropped-column",
                new VerifyResponse.Rows(versions, 1, List.of(), List.of("b"), 0),
                "collected",
                new VerifyResponse.Collected(
                    STAMP.site(), InitialLengths.NONE.with("t", 5), Timestamp.ZERO),
                "absent",
                new VerifyResponse.Absent(
                    List.of(new LiveKey(KEY, 3)),
                    versions,
                    List.of(new Epoch(STAMP.site(), 8, 1, 9))),
                "repaired",
                new VerifyResponse.Repaired(List.of(VerifyResponse.RepairResult.values()))));
    responses.put(
        "table-list-with-lengths",
        new VerifyResponse.TableList(List.of(TABLE), InitialLengths.NONE.with("t", 5)));
    return responses;
  }

  @Test
  void encodingsAndHashesMatchTheirVectors() throws IOException {
    var lines = new ArrayList<String>();
    HexFormat hex = HexFormat.of();
    lines.add("# The messages and rows of VerifyCodecTest, in hexadecimal.");
    requests()
        .forEach(
            (name, request) -> lines.add(name + " " + hex.formatHex(VerifyCodec.encode(request))));
    responses()
        .forEach((name, response) ->
            lines.add(name + " " + hex.formatHex(VerifyCodec.encode(response))));
    lines.add(
        "# The hash of the row with key 7, causal length 1 and a cell \"a\" of column version 2, by"
            + " value.");
    for (SqlValue value :
        List.of(
            SqlValue.NULL,
            SqlValue.of(-1),
            SqlValue.of(0.5),
            SqlValue.of("x"),
            SqlValue.ofBlob(new byte[] {'x'}))) {
      long hash =
          RowHash.ofRow(
              RowHash.ofKey(0, SqlValue.of(7)), 1, RowHash.ofCell(RowHash.ofName("a"), 2, value));
      lines.add(value + " " + hex.toHexDigits(hash));
    }
    if ("write".equals(System.getProperty("golden"))) {
      Files.write(VECTORS, lines);
    }
    assertThat(Files.readAllLines(VECTORS)).isEqualTo(lines);
  }

  @Test
  void framesDecodeToTheirMessages() throws MalformedMessageException {
    for (VerifyRequest request : requests().values()) {
      assertThat(VerifyCodec.decodeRequest(VerifyCodec.encode(request)))
          .isEqualTo(new Decoded.Known<>(request, 0));
    }
    var withBacklog = new VerifyResponse.Rows(MergedVersions.NONE, 1, List.of(), List.of(), -7);
    assertThat(VerifyCodec.decodeResponse(VerifyCodec.encode(withBacklog)))
        .isEqualTo(new Decoded.Known<>(withBacklog, 0));
    for (VerifyResponse response : responses().values()) {
      assertThat(VerifyCodec.decodeResponse(VerifyCodec.encode(response)))
          .isEqualTo(new Decoded.Known<>(response, 0));
    }
  }

  @Test
  void droppedColumnWithEmptyNameIsDecoded() throws MalformedMessageException {
    var rows = new VerifyResponse.Rows(MergedVersions.NONE, 1, List.of(), List.of(""), 0);
    assertThat(VerifyCodec.decodeResponse(VerifyCodec.encode(rows)))
        .isEqualTo(new Decoded.Known<>(rows, 0));
  }

  @Test
  void lamportTimeOfCollectedDeletionsIsDecoded() throws MalformedMessageException {
    var collected =
        new VerifyResponse.Collected(STAMP.site(), InitialLengths.NONE, new Timestamp(-2));

    assertThat(VerifyCodec.decodeResponse(VerifyCodec.encode(collected)))
        .isEqualTo(new Decoded.Known<>(collected, 0));
  }

  @Test
  void textThatIsNotUtf8IsMalformed() {
    assertThatThrownBy(() -> VerifyCodec.decodeResponse(new byte[] {31, 0, 0, 1, (byte) 0xaf}))
        .isInstanceOf(MalformedMessageException.class)
        .hasMessageContaining("invalid UTF-8");
  }

  @Test
  void syncResponseAndNewerOperationAreUnknown() throws MalformedMessageException {
    assertThat(
            VerifyCodec.decodeResponse(SyncCodec.encode(new SyncMessage.Equal(new Timestamp(1)))))
        .isEqualTo(new Decoded.Unknown<>(WireFormat.SYNC_EQUAL));
    assertThat(VerifyCodec.decodeRequest(new byte[] {30, 99})).isEqualTo(new Decoded.Unknown<>(30));
  }

  @Test
  void keyOfAnotherLengthThanItsTableIsMalformed() {
    byte[] frame =
        VerifyCodec.encode(new VerifyRequest.Fetch(new TableRef("t", 2), List.of(KEY), false));
    assertThatThrownBy(() -> VerifyCodec.decodeRequest(frame))
        .isInstanceOf(MalformedMessageException.class)
        .hasMessageContaining("number of values in a key");
  }

  @Test
  void damagedFramesAreDecodedOrRejectedAsMalformed() {
    var frames = new ArrayList<byte[]>();
    requests().values().forEach(request -> frames.add(VerifyCodec.encode(request)));
    responses().values().forEach(response -> frames.add(VerifyCodec.encode(response)));
    var random = new SplittableRandom(1);
    int malformed = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] frame = frames.get(i % frames.size()).clone();
      frame[random.nextInt(frame.length)] = (byte) random.nextInt(256);
      try {
        VerifyCodec.decodeRequest(frame);
        VerifyCodec.decodeResponse(frame);
      } catch (MalformedMessageException _) {
        malformed++;
      }
    }
    assertThat(malformed).isBetween(1_000, 19_000);
  }
}
