package dev.verdigris.crr;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.conflicts.ConflictRenames;
import dev.verdigris.crr.discards.DiscardLog;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.NameMap;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UserObjects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Assigns local names to the [identities][Identities] of tables and columns, within the current
/// transaction. No row or clock changes, so peers receive nothing.
///
/// SQLite renames what is present, and updates the indexes, views, triggers and foreign keys that
/// mention it. For anything else the name is only recorded, so that a table or column that is then
/// created under the name has that identity. Callers must finish with [Alterations#finish].
public final class Renames {
  private static final String TEMPORARY_PREFIX = Names.TABLE_PREFIX + "renaming_";

  private final EngineSql sql;
  private final Tables tables;
  private final ReplicationObjects objects;
  private final ConflictRenames conflicts;
  private final UserObjects userObjects;

  private record Move(String from, String to) {}

  public Renames(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
    this.objects = new ReplicationObjects(sql, tables);
    this.conflicts = new ConflictRenames(sql, tables);
    this.userObjects = new UserObjects(sql.connection());
  }

  /// Names tables. Other present tables keep their names, which must not be among the new ones.
  ///
  /// @param desired the names, by identity
  /// @return the new names of the present tables that were renamed
  public List<String> nameTables(Map<String, String> desired) {
    NameMap current = tables.identities().tables();
    List<String> present = tables.present().stream().map(ReplicatedTable::name).toList();
    NameMap next = plan(current, present, desired);
    List<Move> moves = moves(current, next);
    if (moves.isEmpty()) {
      return List.of();
    }
    List<Move> renamed = moves.stream().filter(move -> present.contains(move.from())).toList();
    renamed.forEach(move -> objects.dropTriggers(presentTable(move.from())));
    if (!renamed.isEmpty()) {
      objects.dropViews();
      userObjects.withoutBroken(
          renamed.stream().map(Move::from).toList(),
          () -> inSafeOrder(renamed).forEach(this::renameTable));
    }
    for (Move move : inSafeOrder(moves)) {
      sql.get("UPDATE __vg_table SET name = ?2 WHERE name = ?1")
          .bindText(1, move.from())
          .bindText(2, move.to())
          .run();
    }
    Identities.storeTables(sql, next);
    tables.load();
    renamed.forEach(move -> objects.createTriggers(presentTable(move.to())));
    return renamed.stream().map(Move::to).toList();
  }

  private void renameTable(Move move) {
    exec("ALTER TABLE " + quoted(move.from()) + " RENAME TO " + quoted(move.to()));
    objects.renameClock(move.from(), move.to());
    conflicts.renameTable(move.from(), move.to());
    DiscardLog.renameTable(sql, move.from(), move.to());
    userObjects.renameKeyTarget(move.from(), move.to());
  }

  /// Names the columns of a table. Another present column keeps its name if that is still free.
  /// Otherwise it gets a [hidden name][Identities#hidden], and the caller must drop it.
  ///
  /// @param desired the names, by identity
  /// @return whether a present column was renamed
  public boolean nameColumns(String tableIdentity, Map<String, String> desired) {
    String name = tables.identities().tables().nameOf(tableIdentity);
    ReplicatedTable table = tables.find(name);
    Set<String> present = table == null ? Set.of() : TableColumns.of(sql, name).storages().keySet();
    NameMap current = tables.identities().columns(tableIdentity);
    NameMap next = plan(current, present, desired);
    List<Move> moves = moves(current, next);
    if (moves.isEmpty()) {
      return false;
    }
    List<Move> renamed = moves.stream().filter(move -> present.contains(move.from())).toList();
    if (table != null) {
      objects.dropTriggers(table);
      if (!renamed.isEmpty()) {
        objects.dropViews();
        userObjects.withoutBroken(List.of(), () -> renameColumns(table, renamed));
      }
    }
    for (Move move : inSafeOrder(moves)) {
      sql.get(
              "UPDATE __vg_column SET name = ?3 WHERE name = ?2 "
                  + "AND tbl IN (SELECT id FROM __vg_table WHERE name = ?1)")
          .bindText(1, name)
          .bindText(2, move.from())
          .bindText(3, move.to())
          .run();
    }
    Identities.storeColumns(sql, tableIdentity, next);
    tables.load();
    if (table != null) {
      objects.createTriggers(presentTable(name));
    }
    return !renamed.isEmpty();
  }

  private void renameColumns(ReplicatedTable table, List<Move> moves) {
    var keys = new HashSet<>(table.keys());
    for (Move move : inSafeOrder(moves)) {
      String rename = " RENAME COLUMN " + quoted(move.from()) + " TO " + quoted(move.to());
      exec("ALTER TABLE " + quoted(table.name()) + rename);
      if (keys.remove(move.from())) {
        keys.add(move.to());
        exec("ALTER TABLE " + quoted(table.clock()) + rename);
      }
      conflicts.renameColumn(table.name(), move.from(), move.to());
    }
    // Views and triggers that use a dropped column go on to use its successor.
    moves.stream()
        .filter(move -> Identities.isHidden(move.to()))
        .forEach(move -> userObjects.replace(quoted(move.to()), quoted(move.from())));
  }

  /// Extends the desired names to all identities. Whatever is neither desired nor present is named
  /// after its identity, or hidden if that name is in use.
  private static NameMap plan(
      NameMap current, Collection<String> present, Map<String, String> desired) {
    var names = new TreeMap<>(desired);
    Set<String> claimed =
        desired.values().stream().map(Names::lowerAscii).collect(Collectors.toSet());
    for (String name : present) {
      String identity = current.identityOf(name);
      names.putIfAbsent(
          identity, claimed.contains(Names.lowerAscii(name)) ? Identities.hidden(identity) : name);
    }
    for (String name : List.copyOf(names.values())) {
      if (!Identities.isHidden(name)) {
        names.putIfAbsent(name, Identities.hidden(name));
      }
    }
    return new NameMap(names);
  }

  private static List<Move> moves(NameMap current, NameMap next) {
    var identities = new TreeSet<>(current.entries().keySet());
    identities.addAll(next.entries().keySet());
    return identities.stream()
        .map(identity -> new Move(current.nameOf(identity), next.nameOf(identity)))
        .filter(move -> !move.from().equals(move.to()))
        .toList();
  }

  /// Orders moves so that each finds its target free, by way of temporary names.
  private static List<Move> inSafeOrder(List<Move> moves) {
    Set<String> targets =
        moves.stream().map(move -> Names.lowerAscii(move.to())).collect(Collectors.toSet());
    var ordered = new ArrayList<Move>();
    var remaining = new ArrayList<Move>();
    for (Move move : moves) {
      if (targets.contains(Names.lowerAscii(move.from()))) {
        String temporary = TEMPORARY_PREFIX + ordered.size();
        ordered.add(new Move(move.from(), temporary));
        remaining.add(new Move(temporary, move.to()));
      } else {
        remaining.add(move);
      }
    }
    ordered.addAll(remaining);
    return ordered;
  }

  private ReplicatedTable presentTable(String name) {
    return Objects.requireNonNull(tables.find(name));
  }

  private void exec(String statement) {
    sql.connection().exec(statement);
  }
}
