package dev.verdigris.schema;

import dev.verdigris.crr.tables.Identities;
import dev.verdigris.schema.TableLineage.Kind;
import dev.verdigris.schema.TableLineage.Relation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Derives from the [restatements][ClusterTable#restateFormerHolders] which copies have replaced which tables.
/// A restatement that only stems from the reuse of a copy's temporary name proves nothing, because
/// the rebuilds of all tables may share that name.
final class Replacements {
  private final ClusterNames naming;
  private final List<Relation> restatements;

  /// The copies that have taken the name of each table, directly or after further rebuilds.
  private final Map<String, List<Relation>> copies = new TreeMap<>();

  /// @param isCopiedTo tests whether a table has had a rebuild in place with a copy
  /// @param isMarked tests whether the drop of the other table names the table as its replacement
  /// @param hasUnmarkedDrop tests whether release 0.7.0 has dropped a table. That release undoes the renames of a
  ///     rebuild in place, although another node may have replaced the table with the same copy
  Replacements(
      ClusterNames naming,
      List<Relation> restatements,
      BiPredicate<String, String> isCopiedTo,
      Predicate<Relation> isMarked,
      Predicate<String> hasUnmarkedDrop) {
    this.naming = naming;
    this.restatements = restatements;
    List<Relation> renames = restatements.stream().filter(this::isRenameOntoDroppedName).toList();
    Set<String> renamed = renames.stream().map(Relation::table).collect(Collectors.toSet());
    renames.forEach(this::add);
    // The other way: the original is renamed, and the copy is created under its name.
    restatements.stream()
        .filter(each -> each.kind() == Kind.AFTER_RENAME)
        .filter(each -> !renamed.contains(each.table()) || isMarked.test(each))
        .filter(each -> !isCopiedTo.test(each.table(), each.other()))
        .filter(
            each -> !isUndone(each) || isMarked.test(each) || hasUnmarkedDrop.test(each.table()))
        .filter(each ->
            !naming.tables().isLive(each.other()) || isCopiedTo.test(each.other(), each.table()))
        .forEach(this::add);
  }

  private void add(Relation relation) {
    copies.computeIfAbsent(relation.other(), _ -> new ArrayList<>()).add(relation);
  }

  private boolean isRenameOntoDroppedName(Relation relation) {
    List<String> names = namesOf(relation.table());
    return relation.kind() == Kind.AFTER_DROP
        && names.size() > 1
        && !relation.name().equals(names.getFirst())
        && (names.contains(relation.name())
            || !namesOf(relation.other()).contains(names.getFirst()));
  }

  /// Returns whether the copy was dropped, and the original has got its name back.
  private boolean isUndone(Relation creation) {
    return restatements.stream()
        .filter(each -> each.kind() == Kind.AFTER_DROP)
        .anyMatch(
            each -> each.table().equals(creation.other()) && each.other().equals(creation.table()));
  }

  private List<String> namesOf(String identity) {
    return naming.rows(identity).namesOf(SchemaElement.Id.TABLE, Identities.initialName(identity));
  }

  /// Returns the restatements of the copies that have replaced a table.
  List<Relation> of(String identity) {
    return copies.getOrDefault(identity, List.of());
  }

  /// Returns a table with all that have replaced it or each other, and all that those have replaced.
  Set<String> relatives(String identity) {
    var found = new HashSet<String>();
    var pending = new ArrayDeque<>(List.of(identity));
    while (!pending.isEmpty()) {
      String next = pending.remove();
      if (found.add(next)) {
        of(next).forEach(each -> pending.add(each.table()));
        copies.values().stream()
            .flatMap(List::stream)
            .filter(each -> each.table().equals(next))
            .forEach(each -> pending.add(each.other()));
      }
    }
    return found;
  }
}
