package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.protocol.GcDigest;
import dev.verdigris.protocol.GcLimits;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.Quorum;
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

  static void write(WireWriter out, GcDigest digest) {
    out.counter(digest.quorumFoundedAt(), "quorum time");
    out.counter(digest.quorumConfirmedAt(), "quorum time");
    out.fixed64(digest.removals());
  }

  static GcDigest readGcDigest(WireReader in) throws MalformedMessageException {
    return new GcDigest(
        in.counter("quorum time"), in.counter("quorum time"), in.fixed64("removals digest"));
  }

  static void write(WireWriter out, SyncMessage.GcState message) {
    out.u8(WireFormat.SYNC_GC_STATE);
    GcLimits limits = message.limits();
    out.counter(limits.retentionSeconds(), "retention");
    out.counter(limits.retentionAt(), "retention time");
    out.counter(limits.lastAbsenceAt(), "absence time");
    out.count(limits.holds().size(), GcLimits.HOLDS_MAX, "holds");
    limits
        .holds()
        .forEach(
            (arrivedBy, deletedAt) -> {
              out.counter(arrivedBy, "hold time");
              out.counter(deletedAt, "hold time");
            });
    Quorum quorum = message.quorum();
    out.counter(quorum.foundedAt(), "quorum time");
    out.counter(quorum.confirmedAt(), "quorum time");
    out.counter(quorum.since(), "quorum time");
    out.counter(quorum.size(), "quorum size");
    out.count(quorum.voters().size(), Quorum.VOTERS_MAX, "voters");
    quorum.voters().forEach(voter -> SwimCodec.writeActor(out, voter));
  }

  static SyncMessage.GcState readGcState(WireReader in) throws MalformedMessageException {
    long retention = in.counter("retention");
    if (retention > GcLimits.RETENTION_SECONDS_MAX) {
      throw new MalformedMessageException("retention", retention);
    }
    long retentionAt = in.counter("retention time");
    long lastAbsenceAt = in.counter("absence time");
    var holds = new TreeMap<Long, Long>();
    for (int left = in.count(GcLimits.HOLDS_MAX, 2, "holds"); left > 0; left--) {
      holds.put(in.counter("hold time"), in.counter("hold time"));
    }
    long foundedAt = in.counter("quorum time");
    long confirmedAt = in.counter("quorum time");
    long since = in.counter("quorum time");
    long size = in.counter("quorum size");
    var voters = new ArrayList<ActorId>();
    for (int left = in.count(Quorum.VOTERS_MAX, ActorId.BYTES, "voters"); left > 0; left--) {
      voters.add(SwimCodec.readActor(in));
    }
    return new SyncMessage.GcState(
        new GcLimits(retention, retentionAt, lastAbsenceAt, holds),
        new Quorum(foundedAt, confirmedAt, since, size, voters));
  }
}
