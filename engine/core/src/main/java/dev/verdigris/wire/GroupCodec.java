package dev.verdigris.wire;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.protocol.SyncMessage;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes the sync messages that compare groups of actors.
final class GroupCodec {
  private static final int DIGESTS_MAX = SyncMessage.SplitGroups.GROUPS_MAX * ActorGroup.FANOUT;

  private GroupCodec() {}

  static void writeDigests(WireWriter out, List<ActorGroup.Digest> digests) {
    out.u8(WireFormat.SYNC_GROUP_DIGESTS);
    out.count(digests.size(), DIGESTS_MAX, "group digests");
    for (ActorGroup.Digest digest : digests) {
      out.counter(digest.actors(), "actors in a group");
      if (digest.actors() > 0) {
        out.fixed64(digest.hash());
      }
    }
  }

  static SyncMessage.GroupDigests readDigests(WireReader in) throws MalformedMessageException {
    var digests = new ArrayList<ActorGroup.Digest>();
    for (int left = in.count(DIGESTS_MAX, 1, "group digests"); left > 0; left--) {
      long actors = in.counter("actors in a group");
      digests.add(
          actors == 0
              ? ActorGroup.Digest.EMPTY
              : new ActorGroup.Digest(actors, in.fixed64("group hash")));
    }
    return new SyncMessage.GroupDigests(digests);
  }

  static void writeGroups(WireWriter out, int kind, List<ActorGroup> groups) {
    out.u8(kind);
    out.count(groups.size(), groupsMax(kind), "groups");
    for (ActorGroup group : groups) {
      out.u8(group.digits());
      out.counter(group.prefix(), "group prefix");
    }
  }

  static List<ActorGroup> readGroups(WireReader in, int kind) throws MalformedMessageException {
    var groups = new ArrayList<ActorGroup>();
    for (int left = in.count(groupsMax(kind), 2, "groups"); left > 0; left--) {
      int digits = in.u8("group digits");
      long prefix = in.counter("group prefix");
      if (digits > ActorGroup.DIGITS_MAX || prefix >>> 4 * digits != 0) {
        throw new MalformedMessageException("group prefix", prefix);
      }
      groups.add(new ActorGroup(prefix, digits));
    }
    return groups;
  }

  private static int groupsMax(int kind) {
    return kind == WireFormat.SYNC_SPLIT_GROUPS
        ? SyncMessage.SplitGroups.GROUPS_MAX
        : SyncMessage.ListGroups.GROUPS_MAX;
  }
}
