package dev.verdigris.importer;

import dev.verdigris.crr.MetadataImporter;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Imports the cluster ID and the members, through which a node finds its cluster even if its
/// bootstrap peers are gone.
final class SourceMembership {
  /// Any identity that the member takes when it starts supersedes this one.
  private static final Timestamp GENERATION = new Timestamp(1);

  private static final String LIVE_MEMBERS =
      """
      SELECT actor_id, address, json_extract(foca_state, '$.id.member_id') FROM __corro_members
      WHERE length(actor_id) = 16
          AND CASE WHEN json_valid(foca_state) THEN json_extract(foca_state, '$.state') <> 'Down' END
      """;

  private SourceMembership() {}

  /// The members count as down, because they may still run Corrosion.
  static void copy(Source source, MetadataImporter target) {
    int cluster = clusterId(source);
    List<PersistedMember> members = new ArrayList<>();
    if (source.hasTable("__corro_members") && source.hasColumn("__corro_members", "foca_state")) {
      source
          .connection()
          .query(LIVE_MEMBERS)
          .forEach(row -> {
            NodeAddress address = parseAddress(row.requireText(1));
            Integer memberId = row.columnIsNull(2) ? null : (int) (row.columnLong(2) & 0xffff);
            if (address != null) {
              var identity =
                  new Identity(
                      ActorId.ofBytes(row.requireBlob(0)),
                      address,
                      GENERATION,
                      new ClusterId(cluster, memberId));
              members.add(new PersistedMember(new MemberUpdate(identity, 0, Liveness.DOWN), null));
            }
          });
    }
    target.saveMembership(cluster, members);
  }

  private static int clusterId(Source source) {
    String text = source.stateValue("cluster_id");
    try {
      return text == null
          ? ClusterId.DEFAULT.value()
          : new ClusterId(Integer.parseInt(text)).value();
    } catch (IllegalArgumentException _) {
      throw new ImportException("the cluster ID in __corro_state is not from 0 to 65535: " + text);
    }
  }

  /// @return null unless the text is `a.b.c.d:port` or `[x::x]:port`
  private static @Nullable NodeAddress parseAddress(String text) {
    int colon = text.lastIndexOf(':');
    try {
      return NodeAddress.of(
          InetAddress.ofLiteral(text.substring(0, Math.max(colon, 0))).getAddress(),
          Integer.parseInt(text.substring(colon + 1)));
    } catch (IllegalArgumentException _) {
      return null;
    }
  }
}
