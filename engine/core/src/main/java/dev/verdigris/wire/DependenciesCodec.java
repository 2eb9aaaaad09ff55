package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Encodes and decodes [Dependencies] and [ProvisionalState], within a message or for the database.
public final class DependenciesCodec {
  private static final int CAPACITY_BYTES = 128;

  private DependenciesCodec() {}

  public static byte[] encode(ProvisionalState state) {
    var out = new WireWriter(CAPACITY_BYTES, WireFormat.PUSH_BYTES_MAX);
    writeState(out, state);
    return out.toBytes();
  }

  /// Returns no dependencies if the bytes are damaged, because the stored versions are valid without them.
  public static ProvisionalState decode(byte[] stored) {
    try {
      return readState(new WireReader(stored));
    } catch (MalformedMessageException _) {
      return ProvisionalState.NONE;
    }
  }

  static void writeState(WireWriter out, ProvisionalState state) {
    write(out, state.awaited());
    write(out, state.stranded());
  }

  static ProvisionalState readState(WireReader in) throws MalformedMessageException {
    return new ProvisionalState(read(in), read(in));
  }

  static void write(WireWriter out, Dependencies dependencies) {
    out.varint(dependencies.holders().size());
    dependencies.holders().forEach(holder -> SwimCodec.writeActor(out, holder));
    out.varint(dependencies.versions().size());
    dependencies
        .versions()
        .forEach((actor, versions) -> {
          SwimCodec.writeActor(out, actor);
          SyncStateCodec.writeRanges(out, versions);
        });
  }

  static Dependencies read(WireReader in) throws MalformedMessageException {
    var holders = new TreeSet<ActorId>();
    for (int left = in.count(Dependencies.RANGES_MAX, ActorId.BYTES, "holders"); left > 0; left--) {
      holders.add(SwimCodec.readActor(in));
    }
    var versions = new TreeMap<ActorId, RangeSet>();
    for (int left = in.count(WireFormat.ACTORS_PER_STATE_MAX, ActorId.BYTES + 1, "actors");
        left > 0;
        left--) {
      ActorId actor = SwimCodec.readActor(in);
      RangeSet ranges = SyncStateCodec.readRanges(in, "dependencies");
      if (ranges.contains(0)) {
        throw new MalformedMessageException("dependency on version", 0);
      }
      versions.put(actor, ranges);
    }
    return new Dependencies(versions, holders);
  }
}
