package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.RangeSet;
import java.util.TreeMap;

/// Encodes and decodes [Dependencies], within a message or for the database.
public final class DependenciesCodec {
  private static final int CAPACITY_BYTES = 128;

  private DependenciesCodec() {}

  public static byte[] encode(Dependencies dependencies) {
    var out = new WireWriter(CAPACITY_BYTES, WireFormat.PUSH_BYTES_MAX);
    write(out, dependencies);
    return out.toBytes();
  }

  /// Returns [Dependencies#UNKNOWN] if the bytes are damaged.
  public static Dependencies decode(byte[] stored) {
    try {
      return read(new WireReader(stored));
    } catch (MalformedMessageException _) {
      return Dependencies.UNKNOWN;
    }
  }

  static void write(WireWriter out, Dependencies dependencies) {
    out.u8(dependencies.isUnknown() ? 1 : 0);
    out.varint(dependencies.versions().size());
    dependencies
        .versions()
        .forEach(
            (actor, versions) -> {
              SwimCodec.writeActor(out, actor);
              SyncStateCodec.writeRanges(out, versions);
            });
  }

  static Dependencies read(WireReader in) throws MalformedMessageException {
    boolean isUnknown = in.u8("dependencies unknown") != 0;
    var versions = new TreeMap<ActorId, RangeSet>();
    for (int left = in.count(Dependencies.RANGES_MAX, ActorId.BYTES + 1, "actors");
        left > 0;
        left--) {
      ActorId actor = SwimCodec.readActor(in);
      RangeSet ranges = SyncStateCodec.readRanges(in, "dependencies");
      if (ranges.contains(0)) {
        throw new MalformedMessageException("dependency on version", 0);
      }
      versions.put(actor, ranges);
    }
    return new Dependencies(versions, isUnknown);
  }
}
