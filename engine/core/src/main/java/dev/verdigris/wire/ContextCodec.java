package dev.verdigris.wire;

import dev.verdigris.model.CausalContext;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.Timestamp;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes a [CausalContext], as the last field of a changeset or for the version log.
/// An unknown context takes no bytes.
///
/// The annotations are encoded as an entry with version 0, which covers no write. Releases that do
/// not know them therefore still store and forward them.
public final class ContextCodec {
  private static final int ENTRY_BYTES_MAX = 24;

  // The tags of the entry with the annotations.
  private static final int FOREIGN_KEYS_ON = -1;
  private static final int FOREIGN_KEYS_OFF = -2;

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
    int entries = context.entries().size() + (context.isAnnotated() ? 1 : 0);
    out.u8(entries << 1 | (hasFloor ? 1 : 0));
    if (hasFloor) {
      out.fixed64(context.floor().ntp64());
    }
    for (CausalContext.Entry entry : context.entries()) {
      out.signed(entry.actor());
      out.counter(entry.version(), "replaced version");
      out.fixed64(entry.time().ntp64());
    }
    if (context.isAnnotated()) {
      out.signed(context.ignoresForeignKeys() ? FOREIGN_KEYS_OFF : FOREIGN_KEYS_ON);
      out.counter(0, "replaced version");
      out.fixed64(context.lamportTime().ntp64());
    }
  }

  static @Nullable CausalContext read(WireReader in) throws MalformedMessageException {
    if (in.remaining() == 0) {
      return null;
    }
    int head = in.u8("context");
    if (head == 0) {
      return CausalContext.EMPTY;
    }
    if (head >>> 1 > CausalContext.ENTRIES_MAX) {
      return null; // a later release may use these values
    }
    Timestamp floor = (head & 1) == 0 ? Timestamp.ZERO : new Timestamp(in.fixed64("context floor"));
    var entries = new ArrayList<CausalContext.Entry>(head >>> 1);
    Timestamp lamportTime = Timestamp.ZERO;
    boolean ignoresForeignKeys = false;
    for (int left = head >>> 1; left > 0; left--) {
      long tag = in.signed("actor tag");
      if (tag != (int) tag) {
        throw new MalformedMessageException("actor tag", tag);
      }
      long version = in.counter("replaced version");
      var time = new Timestamp(in.fixed64("replaced time"));
      if (version > 0) {
        entries.add(new CausalContext.Entry((int) tag, version, time));
      } else {
        lamportTime = time.isAfter(lamportTime) ? time : lamportTime;
        ignoresForeignKeys |= tag == FOREIGN_KEYS_OFF;
      }
    }
    return new CausalContext(floor, entries, lamportTime, ignoresForeignKeys);
  }
}
