package dev.verdigris.schema;

import dev.verdigris.sql.Name;
import java.util.ArrayDeque;
import java.util.Comparator;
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
  /// Prefers later generations. Any order would do, if it is the same on all nodes.
  private static final Comparator<String> ORDER =
      Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

  enum Kind {
    /// The table got its name after the other one was dropped.
    AFTER_DROP,
    /// The table got its name after the other one was renamed.
    AFTER_RENAME,
    /// The table was declared to be the same as the other one.
    SAME_TABLE
  }

  record Relation(String table, Kind kind, String other) {}

  /// What the node that dropped a table knew.
  enum Drop {
    /// Release 0.7.0 or an earlier one has dropped it. Release 0.7.0 also drops the copy of a rebuild
    /// in place.
    UNMARKED(""),
    /// No other table had taken its name.
    PLAIN("dropped"),
    /// It had been renamed, and another table had taken its name.
    REPLACED("replaced");

    private final String mark;

    Drop(String mark) {
      this.mark = mark;
    }

    /// Returns the text that is stored and replicated.
    String mark() {
      return mark;
    }

    static Drop withMark(@Nullable String mark) {
      return Stream.of(values()).filter(drop -> drop.mark.equals(mark)).findAny().orElse(UNMARKED);
    }
  }

  private final ClusterNames naming;
  private final Namespace tables;
  private final List<Relation> relations;

  /// The drops that have arrived themselves, with their deletions, and not only as restatements.
  private final Map<String, Drop> drops;

  TableLineage(ClusterNames naming, List<Relation> relations, Map<String, Drop> drops) {
    this.naming = naming;
    this.tables = naming.tables();
    this.relations = relations;
    this.drops = drops;
  }

  /// Returns how to mark the drop of a live table.
  Drop dropOf(String identity) {
    boolean isReplaced =
        relations.stream()
            .anyMatch(
                relation ->
                    relation.kind() == Kind.AFTER_RENAME
                        && relation.other().equals(identity)
                        && tables.isLive(relation.table()));
    return isReplaced ? Drop.REPLACED : Drop.PLAIN;
  }

  boolean hasUnmarkedDrops() {
    return drops.containsValue(Drop.UNMARKED);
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
        .flatMap(
            identities -> {
              List<String> live = identities.stream().filter(tables::isLive).toList();
              return live.stream()
                  .filter(one -> !one.equals(live.getLast()) && haveSameName(one, live.getLast()));
            })
        .toList();
  }

  private boolean haveSameName(String one, String other) {
    return Name.of(tables.requestedName(one)).is(tables.requestedName(other));
  }

  /// Returns the identities of each split table. A declaration alone does not suffice, because
  /// concurrent rebuilds of two tables can use the same identity for their copies.
  private List<SortedSet<String>> splitTables() {
    List<Relation> successions =
        relations.stream().filter(relation -> relation.kind() != Kind.SAME_TABLE).toList();
    List<Relation> splits =
        relations.stream()
            .filter(relation -> relation.kind() == Kind.SAME_TABLE)
            .filter(link -> reachable(link.table(), successions).contains(link.other()))
            .toList();
    return splits.stream().map(link -> reachable(link.table(), splits)).distinct().toList();
  }

  /// Returns the identities that relations connect with one, in either direction.
  private static SortedSet<String> reachable(String start, List<Relation> relations) {
    var found = new TreeSet<>(ORDER);
    var pending = new ArrayDeque<>(Set.of(start));
    while (!pending.isEmpty()) {
      String identity = pending.remove();
      if (found.add(identity)) {
        for (Relation relation : relations) {
          if (relation.table().equals(identity)) {
            pending.add(relation.other());
          } else if (relation.other().equals(identity)) {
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
  /// @return the relation of the copy to the original, or null if a client has dropped the table
  @Nullable Relation findLoss(String identity, boolean hasRows, Predicate<String> wasEmptied) {
    Drop drop = drops.get(identity);
    if (drop == null) {
      return null;
    }
    return relations.stream()
        .filter(this::isReplacement)
        .filter(rebuild -> rebuild.table().equals(identity) || rebuild.other().equals(identity))
        .filter(rebuild -> drops.get(rebuild.table()) == Drop.UNMARKED)
        .filter(
            rebuild ->
                switch (drop) {
                  case UNMARKED -> hasRows;
                  case PLAIN -> rebuild.kind() == Kind.AFTER_DROP;
                  case REPLACED -> true;
                })
        .filter(rebuild -> !wasEmptied.test(rebuild.table()))
        .findFirst()
        .orElse(null);
  }

  /// Returns a copy, followed by the tables that it has replaced.
  List<String> withOriginals(String copy) {
    Stream<String> originals =
        relations.stream()
            .filter(relation -> relation.table().equals(copy) && isReplacement(relation))
            .map(Relation::other);
    return Stream.concat(Stream.of(copy), originals).distinct().toList();
  }

  /// Returns whether a table got the name of a dropped one as a copy does, and not by being created
  /// after the drop.
  private boolean isReplacement(Relation relation) {
    return switch (relation.kind()) {
      case AFTER_DROP ->
          naming.rows(relation.table()).renames().containsKey(SchemaElement.Id.TABLE);
      case AFTER_RENAME -> drops.containsKey(relation.other());
      case SAME_TABLE -> false;
    };
  }
}
