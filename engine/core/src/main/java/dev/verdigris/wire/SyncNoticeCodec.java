package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.protocol.ClusterRetention;
import dev.verdigris.protocol.GcDigest;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.SyncMessage;
import java.util.ArrayList;
import java.util.TreeMap;

/// Encodes and decodes the optional messages that a sync server sends before its state.
final class SyncNoticeCodec {
  /// Release 0.7.0 requires this many unused bytes after the retention.
  private static final int QUORUM_FIELDS = 7;

  /// A bit in the client's capabilities.
  private static final int COMPARES_KEYS = 1;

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
        .forEach((actor, entry) -> {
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

  /// Release 0.7.0 requires the two unused counters.
  static void write(WireWriter out, GcDigest digest) {
    out.counter(0, "quorum time");
    out.counter(0, "quorum time");
    out.fixed64(digest.removals());
    if (digest.comparesKeys()) {
      out.u8(COMPARES_KEYS);
    }
  }

  static GcDigest readGcDigest(WireReader in) throws MalformedMessageException {
    in.counter("quorum time");
    in.counter("quorum time");
    long removals = in.fixed64("removals digest");
    int capabilities = in.remaining() > 0 ? in.u8("capabilities") : 0;
    return new GcDigest((capabilities & COMPARES_KEYS) != 0, removals);
  }

  static void write(WireWriter out, SyncMessage.Retention message) {
    out.u8(WireFormat.SYNC_RETENTION);
    out.counter(message.retention().seconds(), "retention");
    out.counter(message.retention().confirmedAt(), "retention time");
    out.raw(new byte[QUORUM_FIELDS]);
  }

  static SyncMessage.Retention readRetention(WireReader in) throws MalformedMessageException {
    long seconds = in.counter("retention");
    if (seconds > ClusterRetention.SECONDS_MAX) {
      throw new MalformedMessageException("retention", seconds);
    }
    var retention = new ClusterRetention(seconds, in.counter("retention time"));
    in.raw(QUORUM_FIELDS, "quorum");
    return new SyncMessage.Retention(retention);
  }

  static void write(WireWriter out, SyncMessage.Horizon message) {
    out.u8(WireFormat.SYNC_HORIZON);
    out.count(message.horizon().size(), WireFormat.ACTORS_PER_STATE_MAX, "actors");
    message
        .horizon()
        .entries()
        .forEach(entry -> {
          SwimCodec.writeActor(out, entry.actor());
          out.counter(entry.version(), "version");
        });
  }

  static SyncMessage.Horizon readHorizon(WireReader in) throws MalformedMessageException {
    GcHorizon horizon = GcHorizon.EMPTY;
    for (int left = in.count(WireFormat.ACTORS_PER_STATE_MAX, ActorId.BYTES + 1, "actors");
        left > 0;
        left--) {
      horizon = horizon.with(SwimCodec.readActor(in), in.counter("version"));
    }
    return new SyncMessage.Horizon(horizon);
  }
}
