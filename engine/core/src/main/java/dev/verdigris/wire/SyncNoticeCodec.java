package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.SyncMessage;
import java.util.ArrayList;
import java.util.TreeMap;

/// Encodes and decodes the optional messages that a sync server sends before its state.
final class SyncNoticeCodec {
  private SyncNoticeCodec() {}

  static void write(WireWriter out, SyncMessage.CatchingUp message) {
    out.u8(WireFormat.SYNC_CATCHING_UP);
    out.u8(message.hasAllContacts() ? 1 : 0);
    out.count(message.contacts().size(), SyncMessage.CatchingUp.CONTACTS_MAX, "contacts");
    message.contacts().forEach(contact -> SwimCodec.writeActor(out, contact));
  }

  static SyncMessage.CatchingUp readCatchingUp(WireReader in) throws MalformedMessageException {
    boolean hasAllContacts = in.u8("contacts complete") == 1;
    int count = in.count(SyncMessage.CatchingUp.CONTACTS_MAX, ActorId.BYTES, "contacts");
    var contacts = new ArrayList<ActorId>(count);
    for (int i = 0; i < count; i++) {
      contacts.add(SwimCodec.readActor(in));
    }
    return new SyncMessage.CatchingUp(contacts, hasAllContacts);
  }

  static void write(WireWriter out, SyncMessage.Removals message) {
    out.u8(WireFormat.SYNC_REMOVALS);
    out.count(message.removals().entries().size(), MemberRemovals.ENTRIES_MAX, "removals");
    message
        .removals()
        .entries()
        .forEach(
            (actor, entry) -> {
              SwimCodec.writeActor(out, actor);
              // A peer may have sent the largest counter, which a later entry then exceeds.
              out.counter(Math.min(entry.at(), WireFormat.COUNTER_MAX), "removal time");
              out.u8(entry.isRemoved() ? 1 : 0);
            });
  }

  static SyncMessage.Removals readRemovals(WireReader in) throws MalformedMessageException {
    int count = in.count(MemberRemovals.ENTRIES_MAX, ActorId.BYTES + 2, "removals");
    var entries = new TreeMap<ActorId, MemberRemovals.Entry>();
    for (int i = 0; i < count; i++) {
      entries.put(
          SwimCodec.readActor(in),
          new MemberRemovals.Entry(in.counter("removal time"), in.u8("removed") == 1));
    }
    return new SyncMessage.Removals(new MemberRemovals(entries));
  }
}
