package dev.verdigris.wire;

import dev.verdigris.model.CausalContext;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes a [CausalContext], as the last field of a changeset or for the version log.
/// An unknown context takes no bytes.
public final class ContextCodec {
  private static final int ENTRY_BYTES_MAX = 24;

  private ContextCodec() {}

  public static byte[] encode(CausalContext context) {
    var out =
        new WireWriter((context.entries().size() + 1) * ENTRY_BYTES_MAX, WireFormat.PUSH_BYTES_MAX);
    write(out, context);
    return out.toBytes();
  }

  /// Returns null if nothing is stored or the bytes are damaged, because a version is valid without
  /// its context.
  public static @Nullable CausalContext decode(byte @Nullable [] stored) {
    try {
      return stored == null ? null : read(new WireReader(stored));
    } catch (MalformedMessageException _) {
      return null;
    }
  }

  static void write(WireWriter out, @Nullable CausalContext context) {
    if (context == null) {
      return;
    }
    boolean hasFloor = !context.floor().equals(Timestamp.ZERO);
    out.u8(context.entries().size() << 1 | (hasFloor ? 1 : 0));
    if (hasFloor) {
      out.fixed64(context.floor().ntp64());
    }
    for (CausalContext.Entry entry : context.entries()) {
      out.signed(entry.actor());
      out.counter(entry.version(), "replaced version");
      out.fixed64(entry.time().ntp64());
    }
  }

  static @Nullable CausalContext read(WireReader in) throws MalformedMessageException {
    if (in.remaining() == 0) {
      return null;
    }
    int head = in.u8("context");
    if (head >>> 1 > CausalContext.ENTRIES_MAX) {
      return null; // a later release may use these values
    }
    Timestamp floor = (head & 1) == 0 ? Timestamp.ZERO : new Timestamp(in.fixed64("context floor"));
    var entries = new CausalContext.Entry[head >>> 1];
    for (int i = 0; i < entries.length; i++) {
      long actor = in.signed("actor tag");
      if (actor != (int) actor) {
        throw new MalformedMessageException("actor tag", actor);
      }
      entries[i] =
          new CausalContext.Entry(
              (int) actor,
              in.counter("replaced version"),
              new Timestamp(in.fixed64("replaced time")));
    }
    return head == 0 ? CausalContext.EMPTY : new CausalContext(floor, List.of(entries));
  }
}
