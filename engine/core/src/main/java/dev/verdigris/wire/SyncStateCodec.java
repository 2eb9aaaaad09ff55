package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.protocol.SyncState;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Encodes and decodes sync states and the range sets in them.
final class SyncStateCodec {
  private static final int RANGE_BYTES_MIN = 2;

  /// A version, its last sequence number and an empty set.
  private static final int PARTIAL_BYTES_MIN = 3;

  /// An actor ID, the section length, the head and two zero counts.
  private static final int ENTRY_BYTES_MIN = ActorId.BYTES + 4;

  private SyncStateCodec() {}

  static void write(WireWriter out, SyncState state) {
    out.count(state.actors().size(), WireFormat.ACTORS_PER_STATE_MAX, "actors");
    long partials = 0;
    for (ActorVersions actorVersions : state.actors().values()) {
      partials += actorVersions.partials().size();
    }
    if (partials > WireFormat.PARTIALS_PER_STATE_MAX) {
      throw new IllegalArgumentException(
          "partials in one sync state exceed the limit of "
              + WireFormat.PARTIALS_PER_STATE_MAX
              + ": "
              + partials);
    }
    for (Map.Entry<ActorId, ActorVersions> entry : state.actors().entrySet()) {
      SwimCodec.writeActor(out, entry.getKey());
      int section = out.beginSection();
      writeActorVersions(out, entry.getValue());
      out.endSection(section);
    }
  }

  private static void writeActorVersions(WireWriter out, ActorVersions actorVersions) {
    out.counter(actorVersions.head().value(), "head");
    writeRanges(out, actorVersions.gaps());
    NavigableMap<DbVersion, PartialVersion> partials = actorVersions.partials();
    out.varint(partials.size());
    for (Map.Entry<DbVersion, PartialVersion> entry : partials.entrySet()) {
      out.counter(entry.getKey().value(), "partial version");
      out.counter(entry.getValue().lastSeq().value(), "last sequence number");
      writeRanges(out, entry.getValue().received());
    }
  }

  static SyncState read(WireReader in) throws MalformedMessageException {
    int count = in.count(WireFormat.ACTORS_PER_STATE_MAX, ENTRY_BYTES_MIN, "actors");
    var versionsByActor = new TreeMap<ActorId, ActorVersions>();
    int partialsLeft = WireFormat.PARTIALS_PER_STATE_MAX;
    for (int i = 0; i < count; i++) {
      ActorId actor = SwimCodec.readActor(in);
      if (!versionsByActor.isEmpty() && versionsByActor.lastKey().compareTo(actor) >= 0) {
        throw new MalformedMessageException("actors are out of order at index " + i);
      }
      int outer = in.enterSection("actor versions");
      ActorVersions actorVersions = readActorVersions(in, partialsLeft);
      partialsLeft -= actorVersions.partials().size();
      versionsByActor.put(actor, actorVersions);
      in.leaveSection(outer);
    }
    return new SyncState(versionsByActor);
  }

  /// Rejects inconsistent states, which would make the client request versions that do not exist or
  /// skip ones that do.
  private static ActorVersions readActorVersions(WireReader in, int partialsMax)
      throws MalformedMessageException {
    long head = in.counter("head");
    RangeSet gaps = readRanges(in, "gaps");
    if (!within(gaps, 1, head - 1)) {
      throw new MalformedMessageException("gaps must be between version 1 and the head " + head);
    }
    int count = in.count(partialsMax, PARTIAL_BYTES_MIN, "partials");
    var partials = new TreeMap<DbVersion, PartialVersion>();
    long previous = 0;
    for (int i = 0; i < count; i++) {
      long version = in.counter("partial version");
      if (version <= previous || version > head || gaps.contains(version)) {
        throw new MalformedMessageException("partial version", version);
      }
      previous = version;
      partials.put(new DbVersion(version), readPartial(in));
    }
    return new ActorVersions(new DbVersion(head), gaps, partials);
  }

  private static PartialVersion readPartial(WireReader in) throws MalformedMessageException {
    long lastSeq = in.counter("last sequence number");
    RangeSet received = readRanges(in, "sequence numbers");
    if (!within(received, 0, lastSeq)) {
      throw new MalformedMessageException("sequence numbers exceed the last one, " + lastSeq);
    }
    return new PartialVersion(received, new Seq(lastSeq));
  }

  private static boolean within(RangeSet set, long first, long last) {
    return set.isEmpty() || first <= last && RangeSet.of(first, last).containsAll(set);
  }

  /// Writes each range as its distance from the previous range, followed by its length minus one.
  static void writeRanges(WireWriter out, RangeSet set) {
    out.countRanges(set.rangeCount());
    out.varint(set.rangeCount());
    long nextMin = 0;
    for (RangeSet.Range range : set.ranges()) {
      if (range.last() > WireFormat.COUNTER_MAX) {
        throw new IllegalArgumentException(
            "range end exceeds the wire format limit: " + range.last());
      }
      out.varint(range.first() - nextMin);
      out.varint(range.last() - range.first());
      nextMin = range.last() + 2;
    }
  }

  static RangeSet readRanges(WireReader in, String field) throws MalformedMessageException {
    int count = in.count(WireFormat.RANGES_PER_MESSAGE_MAX, RANGE_BYTES_MIN, field);
    in.countRanges(count);
    var bounds = new long[2 * count];
    long nextMin = 0;
    for (int i = 0; i < bounds.length; i += 2) {
      long first = nextMin + in.counter(field);
      // Checked after each addition: the sum of two numbers below 2⁶² cannot overflow, but that of
      // three can.
      if (first > WireFormat.COUNTER_MAX) {
        throw new MalformedMessageException(field, first);
      }
      long last = first + in.counter(field);
      if (last > WireFormat.COUNTER_MAX) {
        throw new MalformedMessageException(field, last);
      }
      bounds[i] = first;
      bounds[i + 1] = last;
      nextMin = last + 2;
    }
    return RangeSet.ofBounds(bounds);
  }
}
