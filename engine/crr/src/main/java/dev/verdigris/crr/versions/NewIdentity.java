package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.AlterationSql;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionResult;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Transfers a database to a new actor. The previous owner becomes an ordinary remote actor.
///
/// This is needed when a node may have lost its last commits in a power failure. It would otherwise
/// reuse their version numbers, and peers that received the originals would ignore the new ones.
/// Under a new actor ID, it instead syncs the lost versions back from its peers.
///
/// Writes made to an outdated copy before the problem was detected have version numbers that peers
/// already have. They are reassigned to the new actor under the same numbers, so the clocks stay
/// unchanged, and the lower versions count as cleared.
public final class NewIdentity {
  /// The prefix of the `__vg_state` keys that list the ordinals of previous owners.
  private static final String FORMER_OWNER_PREFIX = "former ";

  private static final String FUNCTION = "vg_given_to";

  /// A temporary owner, used within the transaction that makes a database unowned.
  private static final ActorId NO_ACTOR = new ActorId(0, 0);

  private final EngineSql sql;
  private final PackedCells cells = new PackedCells();
  private final long from;
  private final long to;
  private final long lastVersion;

  private NewIdentity(EngineSql sql, long from, long to, long lastVersion) {
    this.sql = sql;
    this.from = from;
    this.to = to;
    this.lastVersion = lastVersion;
  }

  /// Assigns the database to a new actor, within the current transaction. The cost is proportional
  /// to the number of clocks.
  ///
  /// @param lastOldActorVersion the last local version that stays with the previous actor
  public static void assign(
      EngineSql sql, Tables tables, ActorId newActor, long lastOldActorVersion) {
    var sites = new Sites(sql);
    var epochs = new EpochTable(sql, sites);
    epochs.create();
    epochs.close();
    ActorId former = sites.actor(Sites.OWN);
    long head = new VersionVectorTables(sql, sites).load(Sites.OWN).head().value();
    sql.get("UPDATE __vg_site SET site_id = ?1 WHERE ordinal = " + Sites.OWN)
        .bindBlob(1, newActor.toBytes())
        .run();
    sites.clearCache();
    long ordinal = sites.ordinal(former);
    sql.run("INSERT INTO __vg_state VALUES ('" + FORMER_OWNER_PREFIX + ordinal + "', 1)");
    sql.run("DELETE FROM __vg_book WHERE site = " + Sites.OWN);
    if (head > lastOldActorVersion) {
      // The contexts of the reassigned versions omit the previous actor.
      sql.run(
          "UPDATE __vg_log SET context = NULL WHERE site = "
              + Sites.OWN
              + " AND version > "
              + lastOldActorVersion);
      sql.run("INSERT INTO __vg_book VALUES (" + Sites.OWN + ", " + head + ")");
    }
    if (Math.min(head, lastOldActorVersion) > 0) {
      sql.run(
          "INSERT INTO __vg_book VALUES ("
              + ordinal
              + ", "
              + Math.min(head, lastOldActorVersion)
              + ")");
    }
    new NewIdentity(sql, Sites.OWN, ordinal, lastOldActorVersion).reassign(tables);
  }

  /// Makes the database unowned, as for a backup, within the current transaction. The first node to
  /// open it becomes a new actor.
  public static void makeUnowned(EngineSql sql, Tables tables) {
    assign(sql, tables, NO_ACTOR, Long.MAX_VALUE);
    sql.run("DELETE FROM __vg_site WHERE ordinal = " + Sites.OWN);
    sql.run("DELETE FROM __vg_member");
    Layout.markUnowned(sql);
  }

  /// Assigns the database to an existing actor, within the current transaction. The current owner
  /// must not have written anything.
  public static void resume(EngineSql sql, Tables tables, ActorId actor) {
    Long ordinal = new Sites(sql).find(actor);
    if (ordinal == null) {
      sql.get("UPDATE __vg_site SET site_id = ?1 WHERE ordinal = " + Sites.OWN)
          .bindBlob(1, actor.toBytes())
          .run();
    } else if (ordinal != Sites.OWN) {
      sql.run("DELETE FROM __vg_site WHERE ordinal = " + Sites.OWN);
      sql.run("DELETE FROM __vg_state WHERE key = '" + FORMER_OWNER_PREFIX + ordinal + "'");
      sql.run("UPDATE __vg_site SET ordinal = " + Sites.OWN + " WHERE ordinal = " + ordinal);
      sql.run("UPDATE __vg_book SET site = " + Sites.OWN + " WHERE site = " + ordinal);
      new NewIdentity(sql, ordinal, Sites.OWN, Long.MAX_VALUE).reassign(tables);
    }
  }

  private void reassign(Tables tables) {
    for (String table : List.of("__vg_gap", "__vg_buffer", "__vg_parked")) {
      sql.run("UPDATE " + table + " SET site = " + to + " WHERE site = " + from);
    }
    sql.run(
        "UPDATE __vg_log SET site = "
            + to
            + " WHERE site = "
            + from
            + " AND version <= "
            + lastVersion);
    Connection connection = sql.connection();
    connection.createFunction(FUNCTION, 5, Set.of(), this::reassignCells);
    for (ReplicatedTable table : tables.all()) {
      connection.exec(new AlterationSql(table).reassignWriter(from, to, lastVersion, FUNCTION));
    }
  }

  /// Returns the ordinals of the current owner and all previous owners.
  public static Set<Long> owners(EngineSql sql) {
    var owners = new HashSet<Long>();
    owners.add(Sites.OWN);
    String query =
        "SELECT CAST(substr(key, length(?1) + 1) AS INTEGER) FROM __vg_state WHERE key GLOB ?1 ||"
            + " '*'";
    sql.query(query, FORMER_OWNER_PREFIX).forEach(row -> owners.add(row.columnLong(0)));
    return owners;
  }

  /// Takes (columns, initial columns, site, version, cells), where cells is not NULL, and returns
  /// the cells with the writer reassigned.
  private void reassignCells(Arguments arguments, FunctionResult result) {
    long site = arguments.longAt(2);
    long version = arguments.longAt(3);
    cells.unpack(
        (int) arguments.longAt(0), (int) arguments.longAt(1), site, version, arguments.blobAt(4));
    for (int column = 0; column < cells.columns(); column++) {
      if (cells.isPresent(column) && isReassigned(cells.site(column), cells.version(column))) {
        cells.set(column, cells.columnVersion(column), to, cells.version(column));
      }
    }
    result.setBlob(cells.pack(isReassigned(site, version) ? to : site, version));
  }

  private boolean isReassigned(long site, long version) {
    return site == from && version <= lastVersion;
  }
}
