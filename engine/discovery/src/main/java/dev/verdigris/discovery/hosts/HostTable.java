package dev.verdigris.discovery.hosts;

import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.discovery.tables.RowDecoder;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.SqlNames;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts between hosts and the rows of [LocalTable#HOSTS].
public final class HostTable {
  /// The definition of the view [SqlNames#HOSTS_VIEW].
  public static final String SELECT =
      "SELECT name, actor_id, address, state, changed_at, tier, meta, routable, last_known, is_self"
          + " FROM "
          + SqlNames.HOSTS;

  private HostTable() {}

  static List<@Nullable Object> toRow(Host host) {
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
        host.isSelf() ? 1L : 0L);
  }

  static List<Host> read(CatalogRows rows) {
    return rows.query(SELECT, HostTable::toHost);
  }

  private static Host toHost(Statement row) {
    String actor = row.columnText(1);

    return new Host(
        row.requireText(0),
        actor == null ? null : ActorId.parse(actor),
        row.requireText(2),
        stateOf(row.requireText(3)),
        row.columnLong(4),
        (int) row.columnLong(5),
        RowDecoder.parseMap(row.requireText(6)),
        row.columnLong(8) != 0,
        row.columnLong(9) != 0);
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
    return rows.names(SqlNames.selectDeletedKeys(CatalogTables.NODES, "name"));
  }
}
