package dev.verdigris.discovery.hosts;

import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.discovery.tables.RowDecoder;
import dev.verdigris.healthprotocol.HostStatus;
import dev.verdigris.healthprotocol.HostStatus.Silence;
import dev.verdigris.healthprotocol.HostStatus.Standing;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.SqlNames;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts between hosts and the rows of [LocalTable#HOSTS].
public final class HostTable {
  private static final String COLUMNS =
      "name, actor_id, address, state, changed_at, tier, meta, routable, last_known, is_self,"
          + " boot_id";

  /// The definition of the view [SqlNames#HOSTS_VIEW].
  public static final String SELECT = "SELECT " + COLUMNS + " FROM " + SqlNames.HOSTS;

  private HostTable() {}

  static List<@Nullable Object> toRow(Host host, HostStatusJson json) {
    return Arrays.asList(
        host.name(),
        host.actor() == null ? null : host.actor().toUuidString(),
        host.address(),
        host.state().label(),
        host.changedAtMillis(),
        (long) host.tier(),
        Json.write(host.meta()),
        host.isRoutable() ? 1L : 0L,
        host.isLastKnown() ? 1L : 0L,
        host.isSelf() ? 1L : 0L,
        host.bootId(),
        host.status() == null ? null : json.write(host.status()));
  }

  /// @param members the stored members, which complete the rows of release 0.7.0
  static List<Host> read(
      CatalogRows rows, HostStatusJson json, ClusterId cluster, Map<ActorId, Identity> members) {
    return rows.query(
        "SELECT " + COLUMNS + ", status FROM " + SqlNames.HOSTS,
        row -> toHost(row, json, cluster, members));
  }

  private static Host toHost(
      Statement row, HostStatusJson json, ClusterId cluster, Map<ActorId, Identity> members) {
    String id = row.columnText(1);
    ActorId actor = id == null ? null : ActorId.parse(id);
    State state = stateOf(row.requireText(3));
    long changedAtMillis = row.columnLong(4);
    boolean isLastKnown = row.columnLong(8) != 0;
    HostStatus status = null;
    String text = row.columnText(11);
    Identity member = actor == null ? null : members.get(actor);
    if (actor != null && text != null) {
      status = json.read(text, actor, cluster);
    } else if (state != State.REMOVED && member != null) {
      Standing standing = state == State.UNSUPERVISED ? Standing.BACKED : Standing.DROPPED;
      var silence = new Silence(json.toPast(changedAtMillis), Map.of(), standing, Map.of());
      status = statusOf(member, state, isLastKnown, silence);
    }
    return new Host(
        row.requireText(0),
        actor,
        row.requireText(2),
        state,
        changedAtMillis,
        (int) row.columnLong(5),
        RowDecoder.parseMap(row.requireText(6)),
        isLastKnown,
        row.columnLong(9) != 0,
        row.columnText(10),
        status);
  }

  /// Returns the status that a row without one implies.
  private static HostStatus statusOf(
      Identity member, State state, boolean isLastKnown, Silence silence) {
    Verdict verdict =
        switch (state) {
          case ALIVE, MAINTENANCE, CRITICAL -> Verdict.SUPERVISED;
          case UNSUPERVISED -> Verdict.UNSUPERVISED;
          case UNREACHABLE -> isLastKnown ? Verdict.LAST_KNOWN : Verdict.UNREACHABLE_FROM_HERE;
          case DOWN, LEFT, REMOVED -> Verdict.DROPPED;
        };
    boolean isSilent = verdict != Verdict.SUPERVISED && verdict != Verdict.UNREACHABLE_FROM_HERE;
    return new HostStatus(
        member, null, verdict, state == State.LEFT, isSilent ? silence : null, null);
  }

  /// A later release may have stored another state.
  private static State stateOf(String label) {
    return Arrays.stream(State.values())
        .filter(each -> each.label().equals(label))
        .findFirst()
        .orElse(State.DOWN);
  }

  /// Returns the nodes whose deletion from the catalog still has a tombstone. A node that joins later
  /// has no other record of them.
  static List<String> deletedNodes(CatalogRows rows) {
    return rows.hasOwnTables()
        ? rows.names(SqlNames.selectDeletedKeys(CatalogTables.NODES, "name"))
        : List.of();
  }
}
