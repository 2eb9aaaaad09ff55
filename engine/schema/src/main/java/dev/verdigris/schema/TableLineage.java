package dev.verdigris.schema;

import dev.verdigris.sql.Name;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives from the cluster schema which identities stand for the same table.
///
/// A rebuild in place keeps the original's identity, and a replacing one keeps the copy's. If nodes
/// run one migration in both ways, the table is *split*: it has both identities. The first node has
/// then declared them to be the same table, and the second has given one the name of the other.
final class TableLineage {
  /// The mark of every drop by release 0.7.0 or earlier. That release also drops the copy of a
  /// rebuild in place.
  private static final String UNMARKED = "";

  enum Kind {
    /// The table got its name after the other one was dropped.
    AFTER_DROP,
    /// The table got its name after the other one was renamed.
    AFTER_RENAME,
    /// The table was rebuilt in place, and the other one was its copy.
    COPIED_TO,
    /// The table was created because the other one was [lost][TableLineage#findLoss].
    HEIR_OF
  }

  record Relation(String table, Kind kind, String other) {}

  /// Two identities that may have been the tables of a rebuild.
  ///
  /// @param isRenamedFirst whether the original was renamed, and the copy created under its name
  record Rebuild(String original, String copy, boolean isRenamedFirst) {}

  private final ClusterNames naming;
  private final Namespace tables;
  private final List<Relation> relations;

  /// The marks of the drops that have arrived themselves, with their deletions, and not only as restatements.
  private final Map<String, String> drops;

  TableLineage(ClusterNames naming, List<Relation> relations, Map<String, String> drops) {
    this.naming = naming;
    this.tables = naming.tables();
    this.relations = relations;
    this.drops = drops;
  }

  /// Returns the text that is stored with the drop of a table.
  ///
  /// @param successor the identity that has taken the table's former name, if any
  static String markOfDrop(@Nullable String successor) {
    return successor == null ? "dropped" : "replaced by " + successor;
  }

  boolean hasMarkedDrop(String identity) {
    return !drops.getOrDefault(identity, UNMARKED).equals(UNMARKED);
  }

  boolean hasUnmarkedDrops() {
    return drops.containsValue(UNMARKED);
  }

  /// Returns the live identity of each dropped one that stands for the same table.
  SortedMap<String, String> heirs() {
    var heirs = new TreeMap<String, String>();
    for (SortedSet<String> identities : splitTables()) {
      List<String> live = identities.stream().filter(tables::isLive).toList();
      if (!live.isEmpty()) {
        identities.stream()
            .filter(drops::containsKey)
            .forEach(dropped -> heirs.put(dropped, live.getLast()));
      }
    }
    return heirs;
  }

  /// Returns the live identities that must yield to another one of the same table and name.
  List<String> duplicates() {
    return splitTables().stream()
        .map(identities -> identities.stream().filter(tables::isLive).toList())
        .flatMap(
            live ->
                live.stream().filter(one -> live.stream().anyMatch(other -> yieldsTo(one, other))))
        .toList();
  }

  /// An original yields to its copy and never the reverse, because a drop of the original may be on its way.
  /// Otherwise the greatest of the heirs that nodes have created wins.
  private boolean yieldsTo(String one, String other) {
    if (one.equals(other) || !Name.of(tables.requestedName(one)).is(tables.requestedName(other))) {
      return false;
    }
    return isCopiedTo(one, other)
        || !isCopiedTo(other, one)
            && isCreatedAsHeir(other)
            && (!isCreatedAsHeir(one) || one.compareTo(other) < 0);
  }

  private boolean isCopiedTo(String original, String copy) {
    return reachable(original, ofKinds(Kind.COPIED_TO).toList(), false).contains(copy);
  }

  private boolean isCreatedAsHeir(String identity) {
    return ofKinds(Kind.HEIR_OF).anyMatch(relation -> relation.table().equals(identity));
  }

  /// Returns the identities of each split table. A declaration alone does not suffice, because
  /// concurrent rebuilds of two tables can use the same identity for their copies.
  private List<SortedSet<String>> splitTables() {
    List<Relation> successions = ofKinds(Kind.AFTER_DROP, Kind.AFTER_RENAME).toList();
    List<Relation> splits =
        ofKinds(Kind.COPIED_TO, Kind.HEIR_OF)
            .filter(link -> reachable(link.table(), successions, true).contains(link.other()))
            .toList();
    return splits.stream().map(link -> reachable(link.table(), splits, true)).distinct().toList();
  }

  private Stream<Relation> ofKinds(Kind... kinds) {
    List<Kind> wanted = List.of(kinds);
    return relations.stream().filter(relation -> wanted.contains(relation.kind()));
  }

  /// Returns the identities to which relations lead from one.
  private static SortedSet<String> reachable(
      String start, List<Relation> relations, boolean inBothDirections) {
    var found = new TreeSet<String>();
    var pending = new ArrayDeque<>(Set.of(start));
    while (!pending.isEmpty()) {
      String identity = pending.remove();
      if (found.add(identity)) {
        for (Relation relation : relations) {
          if (relation.table().equals(identity)) {
            pending.add(relation.other());
          } else if (inBothDirections && relation.other().equals(identity)) {
            pending.add(relation.table());
          }
        }
      }
    }
    return found;
  }

  /// Finds the rebuild that has left a table without any live identity: one node has replaced the
  /// original with the copy, and a node of release 0.7.0 has dropped the copy.
  ///
  /// That looks much like a replacement that is followed by `DROP TABLE`. In doubt, a table that still
  /// has rows counts as lost.
  ///
  /// @param identity the dropped identity under which this node had the table
  /// @param wasEmptied tests whether the drop of an identity has deleted rows, which that of a copy
  ///     never does
  /// @return null if a client has dropped the table
  @Nullable Rebuild findLoss(String identity, boolean hasRows, Predicate<String> wasEmptied) {
    return possibleRebuilds()
        .filter(rebuild -> rebuild.original().equals(identity) || rebuild.copy().equals(identity))
        .filter(rebuild -> drops.containsKey(rebuild.original()))
        .filter(rebuild -> UNMARKED.equals(drops.get(rebuild.copy())))
        .filter(rebuild -> UNMARKED.equals(drops.get(identity)) ? hasRows : wasReplaced(rebuild))
        .filter(rebuild -> !wasEmptied.test(rebuild.copy()))
        .findFirst()
        .orElse(null);
  }

  /// A table that was renamed to the name of a dropped one is a copy that has replaced it. Or it is an
  /// original to which release 0.7.0 has given its name back, after it has dropped the copy.
  private Stream<Rebuild> possibleRebuilds() {
    return ofKinds(Kind.AFTER_DROP)
        .filter(relation -> isRenamed(relation.table()))
        .flatMap(
            relation ->
                Stream.of(
                    new Rebuild(relation.other(), relation.table(), false),
                    new Rebuild(relation.table(), relation.other(), true)))
        .filter(rebuild -> !rebuild.isRenamedFirst() || !isRenamed(rebuild.copy()));
  }

  private boolean isRenamed(String identity) {
    return naming.rows(identity).renames().containsKey(SchemaElement.Id.TABLE);
  }

  /// Returns whether some node has let the copy replace a table.
  private boolean wasReplaced(Rebuild rebuild) {
    return !rebuild.isRenamedFirst() || drops.containsValue(markOfDrop(rebuild.copy()));
  }

  /// Returns the identities of a rebuild, and the dropped ones that had the copy's name before.
  List<String> identitiesOf(Rebuild rebuild) {
    Stream<String> earlier =
        relations.stream()
            .filter(relation -> relation.table().equals(rebuild.copy()))
            .map(Relation::other)
            .filter(drops::containsKey);
    return Stream.concat(Stream.of(rebuild.original(), rebuild.copy()), earlier)
        .distinct()
        .toList();
  }
}
