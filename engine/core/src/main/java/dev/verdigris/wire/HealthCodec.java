package dev.verdigris.wire;

import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.healthprotocol.HealthPacket.Delta;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.protocol.Identity;
import java.util.ArrayList;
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
  private static final int REVALIDATE = 6;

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
      case HealthPacket.Revalidate(var instances) -> {
        out.u8(REVALIDATE);
        out.count(instances.size(), ITEMS_MAX, "instances");
        for (HealthPacket.Listed each : instances) {
          HealthEntryCodec.writeText(out, each.instance());
          out.fixed64(each.endpointHash());
        }
      }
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
      HealthEntryCodec.write(out, each.entry());
      out.endSection(section);
    }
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
          case REVALIDATE -> readRevalidate(in);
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

  private static HealthPacket.Revalidate readRevalidate(WireReader in)
      throws MalformedMessageException {
    var instances = new ArrayList<HealthPacket.Listed>();
    for (int i = in.count(ITEMS_MAX, 1 + Long.BYTES, "instances"); i > 0; i--) {
      instances.add(new HealthPacket.Listed(HealthEntryCodec.readInstance(in), in.fixed64("hash")));
    }
    return new HealthPacket.Revalidate(instances);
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
      entries.add(new Numbered(sequence, HealthEntryCodec.read(in.u8("entry kind"), in)));
      in.leaveSection(outer);
    }
    return new Delta(head, after, through, entries);
  }
}
