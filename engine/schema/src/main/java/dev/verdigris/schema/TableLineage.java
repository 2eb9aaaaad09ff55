package dev.verdigris.schema;

import dev.verdigris.crr.tables.Identities;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the cluster schema records of how tables have been rebuilt, have succeeded each other and were dropped.
///
/// A rebuild in place keeps the original's identity, and a replacing one keeps the copy's. If nodes
/// run one migration in both ways, the table is *split*: it has both identities. The first node has
/// then declared them to be the same table, and the second has given one the name of the other.
final class TableLineage {
  /// The mark of every drop by release 0.7.0 or earlier. That release also drops the copy of a
  /// rebuild in place.
  private static final String UNMARKED = "";

  /// The mark of the drop of a table that has never been renamed, which may be a copy that a client has given up.
  private static final String UNRENAMED = "dropped";

  enum Kind {
    /// The table got its name after the other one was dropped.
    AFTER_DROP,
    /// The table got its name after the other one was renamed.
    AFTER_RENAME,
    /// The table was rebuilt in place, and the other one was its copy.
    COPIED_TO,
    /// The table was created because the other one was [lost][LossFinder#findLoss].
    HEIR_OF
  }

  /// @param name the name that the other table had then
  /// @param lastCopy if the table has directly succeeded the other one, the copy of that one's last rebuild.
  ///     Release 0.7.0 has not recorded it
  record Relation(String table, Kind kind, String other, String name, @Nullable String lastCopy) {}

  /// The record of a rebuild in place.
  ///
  /// @param identity the identity that the table has wherever that rebuild has replaced it
  /// @param previous the copy of the rebuild before, as far as its node knew. A table counts as its own
  ///     first copy, which has none
  /// @param columns the identities of the table's columns after the rebuild, by name
  record Copy(String identity, @Nullable String previous, Map<String, String> columns) {
    boolean isTableItself() {
      return previous == null;
    }

    boolean has(String column) {
      return columns.containsValue(column);
    }

    /// Returns the name that a column had after the rebuild, or with which it was added later.
    String nameOf(String column) {
      return columns.entrySet().stream()
          .filter(entry -> entry.getValue().equals(column))
          .map(Map.Entry::getKey)
          .findAny()
          .orElse(Identities.initialName(column));
    }
  }

  private final Namespace tables;
  private final List<Relation> relations;

  /// The rebuilds in place of each identity.
  private final Map<String, List<Copy>> copies;

  /// The marks of the drops that have arrived themselves, with their deletions, and not only as restatements.
  private final Map<String, String> drops;

  TableLineage(
      ClusterNames naming,
      List<Relation> relations,
      Map<String, List<Copy>> copies,
      Map<String, String> drops) {
    this.tables = naming.tables();
    this.relations = relations;
    this.copies = copies;
    this.drops = drops;
  }

  /// Returns whether a table has taken a name that another one had, and has not given it back.
  boolean hasSucceeded(String table, String other) {
    return isAfter(table, other) && !isAfter(other, table);
  }

  private boolean isAfter(String table, String other) {
    return ofKinds(Kind.AFTER_DROP, Kind.AFTER_RENAME)
        .filter(relation -> relation.table().equals(table) && relation.other().equals(other))
        .anyMatch(_ -> !recordsOf(table).containsKey(other));
  }

  /// Returns the text that is stored with the drop of a table. Of concurrent ones, the greatest wins.
  ///
  /// @param successor the identity that has taken the table's former name, if any
  static String markOfDrop(boolean isRenamed, @Nullable String successor) {
    if (successor != null) {
      return replacedBy(successor);
    }
    return isRenamed ? UNRENAMED + " after a rename" : UNRENAMED;
  }

  private static String replacedBy(String successor) {
    return "replaced by " + successor;
  }

  boolean isDropped(String identity) {
    return drops.containsKey(identity);
  }

  boolean hasUnmarkedDrop(String identity) {
    return UNMARKED.equals(drops.get(identity));
  }

  boolean hasUnmarkedDrops() {
    return drops.containsValue(UNMARKED);
  }

  boolean wasDroppedUnrenamed(String identity) {
    return UNRENAMED.equals(drops.get(identity));
  }

  boolean isReplacedBy(String identity, String successor) {
    return replacedBy(successor).equals(drops.get(identity));
  }

  boolean hasReplacedAny(String successor) {
    return drops.containsValue(replacedBy(successor));
  }

  boolean hasRebuilds(String identity) {
    return copies.containsKey(identity);
  }

  boolean hasMarkedDrop(String identity) {
    return !drops.getOrDefault(identity, UNMARKED).equals(UNMARKED);
  }

  /// Returns the copy of a table's last rebuild in place, or the table itself if it has had none.
  String lastCopy(String identity) {
    return history(identity).getLast().identity();
  }

  /// Like [#lastCopy], but stops at a copy that is live on this node, because a client may be about to
  /// complete that rebuild by dropping the table.
  String lastCompletedCopy(String identity) {
    return history(identity).stream()
        .takeWhile(copy -> copy.isTableItself() || !tables.isLive(copy.identity()))
        .toList()
        .getLast()
        .identity();
  }

  /// Returns the table itself, followed by its rebuilds.
  List<Copy> history(String identity) {
    var itself = new Copy(identity, null, Map.of());
    return Stream.concat(Stream.of(itself), rebuildsAfter(identity, identity).stream()).toList();
  }

  /// Follows a table's rebuilds from one of its copies, up to the first whose record has not arrived.
  /// The records fork if a node has replayed a rebuild for which release 0.7.0 had written none.
  List<Copy> rebuildsAfter(String identity, String copy) {
    var remaining = new ArrayList<>(copies.getOrDefault(identity, List.of()));
    remaining.sort(Comparator.comparing(each -> UNMARKED.equals(drops.get(each.identity()))));
    var chain = new ArrayList<Copy>();
    for (String last = copy; ; last = chain.getLast().identity()) {
      int next = remaining.stream().map(Copy::previous).toList().indexOf(last);
      if (next < 0) {
        return chain;
      }
      chain.add(remaining.remove(next));
    }
  }

  /// Returns the table itself and all its recorded rebuilds, by their copies.
  Map<String, Copy> recordsOf(String identity) {
    var records = new TreeMap<String, Copy>();
    records.put(identity, new Copy(identity, null, Map.of()));
    copies.getOrDefault(identity, List.of()).forEach(copy -> records.put(copy.identity(), copy));
    return records;
  }

  boolean isHeirOf(String heir, String dropped) {
    return ofKinds(Kind.HEIR_OF)
        .anyMatch(relation -> relation.table().equals(heir) && relation.other().equals(dropped));
  }

  Stream<Relation> ofKinds(Kind... kinds) {
    List<Kind> wanted = List.of(kinds);
    return relations.stream().filter(relation -> wanted.contains(relation.kind()));
  }
}
