package dev.verdigris.wire;

import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthEntry.CheckStatus;
import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.healthprotocol.HealthPacket.Delta;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes [HealthPacket]s.
public final class HealthCodec {
  private static final int ITEMS_MAX = WireFormat.DATAGRAM_BYTES_MAX;
  private static final int HEAD_BYTES_MIN = ActorId.BYTES + 2;

  private static final int UPDATES = 1;
  private static final int DIGEST = 2;
  private static final int HEADS = 3;
  private static final int PING = 4;
  private static final int PONG = 5;

  private static final int PRESENCE = 1;
  private static final int CHECK_RESULT = 2;
  private static final int UNCHECKED = 3;
  private static final int OBSERVATION = 4;

  private static final List<CheckStatus> STATUSES = List.of(CheckStatus.values());

  /// The findings that release 0.3.0 knows, by their numbers.
  private static final List<Finding> FINDINGS =
      List.of(Finding.WITHDRAWN, Finding.OPEN, Finding.UNREACHABLE, Finding.LOST);

  /// What those numbers mean with one more byte, which that release ignores.
  private static final List<Finding> REFINED_FINDINGS =
      List.of(Finding.FAILING, Finding.PASSING, Finding.EXPIRED, Finding.LOST);

  private HealthCodec() {}

  public static boolean isHealthPacket(byte[] datagram) {
    return datagram.length > 0 && datagram[0] == WireFormat.HEALTH_PACKET;
  }

  /// @throws IllegalArgumentException if the packet does not fit in a datagram
  public static byte[] encode(HealthPacket packet) {
    var out = new WireWriter(WireFormat.DATAGRAM_BYTES_SAFE, WireFormat.DATAGRAM_BYTES_MAX);
    out.u8(WireFormat.HEALTH_PACKET);
    SwimCodec.writeIdentity(out, packet.sender());
    SwimCodec.writeActor(out, packet.to());
    switch (packet.body()) {
      case HealthPacket.Updates(var deltas, var relayUntil) -> {
        out.u8(UPDATES);
        SwimCodec.writeActor(out, relayUntil == null ? ActorId.NIL : relayUntil);
        out.count(deltas.size(), ITEMS_MAX, "deltas");
        deltas.forEach(delta -> writeDelta(out, delta));
      }
      case HealthPacket.Digest(var buckets) -> {
        out.u8(DIGEST);
        out.count(buckets.size(), HealthPacket.BUCKETS_MAX, "buckets");
        buckets.forEach(hash -> out.varint(Integer.toUnsignedLong(hash)));
      }
      case HealthPacket.Heads(var first, var last, var heads, var wantsHeads) -> {
        out.u8(HEADS);
        SwimCodec.writeActor(out, first);
        SwimCodec.writeActor(out, last);
        out.count(heads.size(), ITEMS_MAX, "heads");
        heads.forEach(head -> writeHead(out, head));
        out.u8(wantsHeads ? 1 : 0);
      }
      case HealthPacket.Ping _ -> out.u8(PING);
      case HealthPacket.Pong _ -> out.u8(PONG);
    }
    return out.toBytes();
  }

  private static void writeHead(WireWriter out, Head head) {
    SwimCodec.writeActor(out, head.source());
    out.counter(head.run(), "run");
    out.counter(head.sequence(), "sequence number");
  }

  private static void writeDelta(WireWriter out, Delta delta) {
    writeHead(out, delta.head());
    out.counter(delta.after(), "start of the delta");
    out.counter(delta.through(), "end of the delta");
    out.count(delta.entries().size(), ITEMS_MAX, "entries");
    for (Numbered each : delta.entries()) {
      out.counter(each.sequence(), "sequence number");
      int section = out.beginSection();
      writeEntry(out, each.entry());
      out.endSection(section);
    }
  }

  private static void writeEntry(WireWriter out, HealthEntry entry) {
    switch (entry) {
      case HealthEntry.Presence(var generation, var hasLeft) -> {
        out.u8(PRESENCE);
        out.fixed64(generation.ntp64());
        out.u8(hasLeft ? 1 : 0);
      }
      case HealthEntry.CheckResult(var id, var status, var changedAt, var output) -> {
        out.u8(CHECK_RESULT);
        writeText(out, id);
        out.u8(STATUSES.indexOf(status));
        out.signed(changedAt);
        writeText(out, output);
      }
      case HealthEntry.Unchecked(var instance, var isUnchecked) -> {
        out.u8(UNCHECKED);
        writeText(out, instance);
        out.u8(isUnchecked ? 1 : 0);
      }
      case HealthEntry.Observation(var owner, var instance, var finding, var at) -> {
        out.u8(OBSERVATION);
        SwimCodec.writeActor(out, owner);
        writeText(out, instance);
        boolean isRefined = !FINDINGS.contains(finding);
        out.u8((isRefined ? REFINED_FINDINGS : FINDINGS).indexOf(finding));
        out.signed(at);
        if (isRefined) {
          out.u8(1);
        }
      }
      case HealthEntry.Maintenance each -> writeEntry(out, ReservedCheckIds.wrap(each));
      case HealthEntry.Registration each -> writeEntry(out, ReservedCheckIds.wrap(each));
      case HealthEntry.Restart each -> writeEntry(out, ReservedCheckIds.wrap(each));
      case HealthEntry.DeregistrationRequest each -> writeEntry(out, ReservedCheckIds.wrap(each));
    }
  }

  private static void writeText(WireWriter out, String text) {
    out.lengthAndBytes(text.getBytes(StandardCharsets.UTF_8), HealthEntry.TEXT_BYTES_MAX, "text");
  }

  /// @return null if the packet has a body of a later release
  /// @throws MalformedMessageException if the datagram is not valid in any version of the format
  public static @Nullable HealthPacket decode(byte[] datagram) throws MalformedMessageException {
    MessageCodec.checkFrameSize(datagram, WireFormat.DATAGRAM_BYTES_MAX);
    var in = new WireReader(datagram);
    in.u8("kind");
    Identity sender = SwimCodec.readIdentity(in);
    ActorId to = SwimCodec.readActor(in);
    HealthPacket.Body body =
        switch (in.u8("body kind")) {
          case UPDATES -> readUpdates(in);
          case DIGEST -> readDigest(in);
          case HEADS -> readHeads(in);
          case PING -> new HealthPacket.Ping();
          case PONG -> new HealthPacket.Pong();
          default -> null;
        };
    return body == null ? null : new HealthPacket(sender, to, body);
  }

  private static HealthPacket.Updates readUpdates(WireReader in) throws MalformedMessageException {
    ActorId relayUntil = SwimCodec.readActor(in);
    var deltas = new ArrayList<Delta>();
    for (int i = in.count(ITEMS_MAX, HEAD_BYTES_MIN, "deltas"); i > 0; i--) {
      deltas.add(readDelta(in));
    }
    return new HealthPacket.Updates(deltas, relayUntil.isNil() ? null : relayUntil);
  }

  private static HealthPacket.Digest readDigest(WireReader in) throws MalformedMessageException {
    int count = in.count(HealthPacket.BUCKETS_MAX, 1, "buckets");
    if (Integer.bitCount(count) != 1) {
      throw new MalformedMessageException("number of buckets", count);
    }
    var buckets = new ArrayList<Integer>();
    while (buckets.size() < count) {
      buckets.add((int) in.varint("hash"));
    }
    return new HealthPacket.Digest(buckets);
  }

  private static HealthPacket.Heads readHeads(WireReader in) throws MalformedMessageException {
    ActorId first = SwimCodec.readActor(in);
    ActorId last = SwimCodec.readActor(in);
    if (first.compareTo(last) > 0) {
      throw new MalformedMessageException("the range of heads ends before it starts");
    }
    var heads = new ArrayList<Head>();
    for (int i = in.count(ITEMS_MAX, HEAD_BYTES_MIN, "heads"); i > 0; i--) {
      heads.add(readHead(in));
    }
    return new HealthPacket.Heads(first, last, heads, in.u8("flag") != 0);
  }

  private static Head readHead(WireReader in) throws MalformedMessageException {
    return new Head(SwimCodec.readActor(in), in.counter("run"), in.counter("sequence number"));
  }

  private static Delta readDelta(WireReader in) throws MalformedMessageException {
    Head head = readHead(in);
    long after = in.counter("start of the delta");
    long through = in.counter("end of the delta");
    if (through > head.sequence()) {
      throw new MalformedMessageException("end of the delta", through);
    }
    var entries = new ArrayList<Numbered>();
    long previous = after;
    for (int i = in.count(ITEMS_MAX, 3, "entries"); i > 0; i--) {
      long sequence = in.counter("sequence number");
      if (sequence <= previous || sequence > through) {
        throw new MalformedMessageException("sequence number", sequence);
      }
      previous = sequence;
      int outer = in.enterSection("entry");
      HealthEntry entry = readEntry(in);
      in.leaveSection(outer);
      if (entry != null) {
        entries.add(new Numbered(sequence, entry));
      }
    }
    return new Delta(head, after, through, entries);
  }

  /// @return null if the kind is unknown
  private static @Nullable HealthEntry readEntry(WireReader in) throws MalformedMessageException {
    return switch (in.u8("entry kind")) {
      case PRESENCE ->
          new HealthEntry.Presence(new Timestamp(in.fixed64("generation")), in.u8("flag") != 0);
      case CHECK_RESULT ->
          ReservedCheckIds.unwrap(
              new HealthEntry.CheckResult(
                  readText(in), readConstant(in, STATUSES), in.signed("time"), readText(in)));
      case UNCHECKED -> new HealthEntry.Unchecked(readText(in), in.u8("flag") != 0);
      case OBSERVATION -> readObservation(in);
      default -> null;
    };
  }

  private static HealthEntry readObservation(WireReader in) throws MalformedMessageException {
    ActorId owner = SwimCodec.readActor(in);
    String instance = readText(in);
    Finding finding = readConstant(in, FINDINGS);
    long at = in.signed("time");
    boolean isRefined = in.remaining() > 0 && in.u8("flag") != 0;
    return new HealthEntry.Observation(
        owner, instance, isRefined ? REFINED_FINDINGS.get(FINDINGS.indexOf(finding)) : finding, at);
  }

  private static <T> T readConstant(WireReader in, List<T> constants)
      throws MalformedMessageException {
    int number = in.u8("state");
    if (number >= constants.size()) {
      throw new MalformedMessageException("state", number);
    }
    return constants.get(number);
  }

  private static String readText(WireReader in) throws MalformedMessageException {
    return new String(
        in.lengthAndBytes(HealthEntry.TEXT_BYTES_MAX, "text"), StandardCharsets.UTF_8);
  }
}
