package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Makes another actor the owner of a database, and the one before an actor like all others.
///
/// For a node that may have lost its last commits with the power: it would give their versions out
/// again, and peers that have heard of the first would never take the second. As another actor it
/// begins anew, and peers bring back what they have of the former.
///
/// What was written on an old copy before anybody noticed has numbers that peers hold already. It
/// becomes the new actor's, under the same numbers: the clocks stay as they are, and the versions
/// below count as cleared.
public final class NewIdentity {
  /// Before the ordinal of an actor whose database this was, among the keys of `__vg_state`.
  private static final String FORMER = "former ";

  private static final String FUNCTION = "vg_given_to";

  /// Stands for the actor of a database for as long as a transaction has none.
  private static final ActorId NOBODY = new ActorId(0, 0);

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

  /// Within the transaction under way. Takes time for every clock there is.
  ///
  /// @param lastOfFormer the version up to which what we have written stays the former's
  public static void take(EngineSql sql, Tables tables, ActorId fresh, long lastOfFormer) {
    var sites = new Sites(sql);
    ActorId former = sites.actor(Sites.OWN);
    long head = new BookTables(sql, sites).load(Sites.OWN).head().value();
    sql.get("UPDATE __vg_site SET site_id = ?1 WHERE ordinal = " + Sites.OWN)
        .bindBlob(1, fresh.toBytes())
        .run();
    sites.forget();
    long ordinal = sites.ordinal(former);
    sql.run("INSERT INTO __vg_state VALUES ('" + FORMER + ordinal + "', 1)");
    sql.run("DELETE FROM __vg_book WHERE site = " + Sites.OWN);
    if (head > lastOfFormer) {
      sql.run("INSERT INTO __vg_book VALUES (" + Sites.OWN + ", " + head + ")");
    }
    if (Math.min(head, lastOfFormer) > 0) {
      sql.run(
          "INSERT INTO __vg_book VALUES (" + ordinal + ", " + Math.min(head, lastOfFormer) + ")");
    }
    new NewIdentity(sql, Sites.OWN, ordinal, lastOfFormer).give(tables);
  }

  /// Makes the database nobody's, as that in a backup is: whoever opens it first is a new actor.
  /// Within the transaction under way.
  public static void leave(EngineSql sql, Tables tables) {
    take(sql, tables, NOBODY, Long.MAX_VALUE);
    sql.run("DELETE FROM __vg_site WHERE ordinal = " + Sites.OWN);
    sql.run("DELETE FROM __vg_member");
    Layout.noteNobodys(sql);
  }

  /// Has an actor go on in a database whose own has written nothing yet. Within the transaction
  /// under way.
  public static void resume(EngineSql sql, Tables tables, ActorId actor) {
    Long ordinal = new Sites(sql).find(actor);
    if (ordinal == null) {
      sql.get("UPDATE __vg_site SET site_id = ?1 WHERE ordinal = " + Sites.OWN)
          .bindBlob(1, actor.toBytes())
          .run();
    } else if (ordinal != Sites.OWN) {
      sql.run("DELETE FROM __vg_site WHERE ordinal = " + Sites.OWN);
      sql.run("DELETE FROM __vg_state WHERE key = '" + FORMER + ordinal + "'");
      sql.run("UPDATE __vg_site SET ordinal = " + Sites.OWN + " WHERE ordinal = " + ordinal);
      sql.run("UPDATE __vg_book SET site = " + Sites.OWN + " WHERE site = " + ordinal);
      new NewIdentity(sql, ordinal, Sites.OWN, Long.MAX_VALUE).give(tables);
    }
  }

  private void give(Tables tables) {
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
    connection.createFunction(FUNCTION, 5, Set.of(), this::given);
    for (ReplicatedTable table : tables.all()) {
      connection.exec(new TableSql(table).giveTo(from, to, lastVersion, FUNCTION));
    }
  }

  /// The ordinals of all whose database this is or was.
  public static Set<Long> owners(EngineSql sql) {
    var owners = new HashSet<Long>();
    owners.add(Sites.OWN);
    Statement rows =
        sql.get(
            "SELECT CAST(substr(key, "
                + (FORMER.length() + 1)
                + ") AS INTEGER) FROM __vg_state WHERE key GLOB '"
                + FORMER
                + "*'");
    while (rows.step()) {
      owners.add(rows.columnLong(0));
    }
    rows.reset();
    return owners;
  }

  /// (columns, original columns, site, version, cells): the cells, which are not NULL, where
  /// those that the one has written are the other's.
  private void given(Arguments arguments, FunctionResult result) {
    long site = arguments.longAt(2);
    long version = arguments.longAt(3);
    cells.unpack(
        (int) arguments.longAt(0), (int) arguments.longAt(1), site, version, arguments.blobAt(4));
    for (int column = 0; column < cells.columns(); column++) {
      if (cells.isPresent(column) && isGiven(cells.site(column), cells.version(column))) {
        cells.set(column, cells.columnVersion(column), to, cells.version(column));
      }
    }
    result.setBlob(cells.pack(isGiven(site, version) ? to : site, version));
  }

  private boolean isGiven(long site, long version) {
    return site == from && version <= lastVersion;
  }
}
