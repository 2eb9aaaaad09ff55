package dev.verdigris.schema;

import static java.util.Objects.requireNonNull;

import dev.verdigris.crr.tables.Identities;
import dev.verdigris.schema.TableLineage.Copy;
import dev.verdigris.schema.TableLineage.Kind;
import dev.verdigris.schema.TableLineage.Relation;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the [split tables][TableLineage], and compares their identities.
final class SplitFinder {
  private final TableLineage lineage;
  private final ClusterNames naming;
  private final Namespace tables;

  // Derived on first use.
  private @Nullable Replacements replacements;
  private final Map<String, Map<String, String>> aliases = new TreeMap<>();

  SplitFinder(TableLineage lineage, ClusterNames naming) {
    this.lineage = lineage;
    this.naming = naming;
    this.tables = naming.tables();
  }

  /// Compares each dropped identity with the live one that stands for the same table.
  ///
  /// The identity that has had the most columns is first. It gives a created heir the columns that clients have
  /// dropped, so that another identity's column is not [paired][ColumnPairs] with a later one of its name.
  List<Split> splits() {
    return splitTables().stream()
        .flatMap(identities ->
            identities.reversed().stream()
                .filter(tables::isLive)
                .limit(1)
                .flatMap(heir -> compareAll(identities, heir)))
        .filter(split -> !split.isReversed())
        .sorted(
            Comparator.comparingInt(
                split -> -naming.rows(split.dropped()).columnsOldestFirst().size()))
        .toList();
  }

  /// Returns the splits in which a client's drop also [applies to a live identity][Split#isHeirObsolete].
  List<Split> obsoleteHeirs() {
    return splitTables().stream()
        .flatMap(identities ->
            identities.stream()
                .filter(tables::isLive)
                .flatMap(live ->
                    compareAll(identities, live)
                        .filter(split -> split.isHeirObsolete(naming))
                        .limit(1)))
        .toList();
  }

  private Stream<Split> compareAll(SortedSet<String> identities, String heir) {
    return identities.stream().filter(lineage::isDropped).map(dropped -> compare(dropped, heir));
  }

  private Split compare(String dropped, String heir) {
    Map<String, String> aliased = aliasesOf(dropped);
    Map<String, Copy> ofDropped = new TreeMap<>();
    lineage
        .recordsOf(dropped)
        .forEach((copy, record) -> ofDropped.put(aliased.getOrDefault(copy, copy), record));
    Map<String, Copy> ofHeir = lineage.recordsOf(heir);
    Set<String> shared = new TreeSet<>(ofDropped.keySet());
    shared.retainAll(ofHeir.keySet());
    Set<String> followed =
        Stream.concat(ofDropped.values().stream(), ofHeir.values().stream())
            .filter(copy -> shared.contains(aliased.getOrDefault(copy.identity(), copy.identity())))
            .flatMap(copy -> Stream.ofNullable(copy.previous()))
            .map(copy -> aliased.getOrDefault(copy, copy))
            .collect(Collectors.toSet());
    String base =
        shared.stream()
            .filter(copy -> !followed.contains(copy))
            .min(Comparator.comparing(copy -> lineage.hasUnmarkedDrop(copy)))
            .orElse(null);
    if (base != null) {
      var both =
          new Split.Base(requireNonNull(ofDropped.get(base)), requireNonNull(ofHeir.get(base)));
      return new Split(
          dropped,
          heir,
          both,
          lineage.rebuildsAfter(dropped, both.ofDropped().identity()),
          lineage.rebuildsAfter(heir, base));
    }
    if (!isCreatedAsHeir(heir)) {
      return new Split(
          dropped, heir, null, List.of(), lineage.history(heir)); // it descends from a copy
    }
    // The heir was created with the result of the rebuilds that release 0.7.0 has run.
    List<Copy> later =
        lineage.rebuildsAfter(dropped, dropped).stream()
            .filter(copy -> !lineage.hasUnmarkedDrop(copy.identity()))
            .filter(copy ->
                !lineage.isHeirOf(heir, aliased.getOrDefault(copy.identity(), copy.identity())))
            .toList();
    return new Split(dropped, heir, null, later, lineage.rebuildsAfter(heir, heir));
  }

  /// Returns the live identities that must yield to another one of the same table.
  List<String> duplicates() {
    return splitTables().stream()
        .map(identities -> identities.stream().filter(tables::isLive).toList())
        .flatMap(live ->
            live.stream().filter(one -> live.stream().anyMatch(other -> yieldsTo(one, other))))
        .toList();
  }

  /// No two identities yield to each other, even if nodes know different relations. An heir that a node
  /// has created yields to a client's table, and an original yields to its copy.
  private boolean yieldsTo(String one, String other) {
    if (isCreatedAsHeir(other)) {
      return isCreatedAsHeir(one) && one.compareTo(other) < 0;
    }
    return (isCreatedAsHeir(one) || successorsOf(one).contains(other))
        && !Collections.disjoint(givenNames(one), givenNames(other));
  }

  /// Returns the names of a table, except for the temporary one with which a copy is created.
  private List<String> givenNames(String identity) {
    List<String> names = namesOf(identity);
    return names.size() == 1 ? names : names.subList(1, names.size());
  }

  private List<String> namesOf(String identity) {
    return naming.rows(identity).namesOf(SchemaElement.Id.TABLE, Identities.initialName(identity));
  }

  /// Returns whether a rebuild has given a name to some identity of a table, to leave its own to the copy.
  boolean isTemporaryName(String identity, String name) {
    Set<String> identities = reachable(identity, links(Kind.COPIED_TO, Kind.HEIR_OF), true);
    return lineage
            .ofKinds(Kind.AFTER_RENAME)
            .filter(
                relation -> relation.name().equals(name) && identities.contains(relation.other()))
            .filter(relation -> !successorsOf(relation.table()).contains(relation.other()))
            .anyMatch(relation ->
                identities.contains(relation.table())
                    || !lineage.hasSucceeded(relation.table(), relation.other())
                    || lineage.isReplacedBy(relation.other(), relation.table()))
        || lineage
            .ofKinds(Kind.COPIED_TO)
            .anyMatch(copy -> identities.contains(copy.table()) && hasReturnedFrom(name, copy));
  }

  /// Returns whether a rebuild in place has renamed its table from a name to that of the copy. This identifies a
  /// temporary name before the copy of a node that runs the same rebuild in separate transactions has arrived.
  private boolean hasReturnedFrom(String name, Relation copy) {
    return Collections.indexOfSubList(
            namesOf(copy.table()), List.of(copy.name(), name, copy.name()))
        >= 0;
  }

  private boolean isCreatedAsHeir(String identity) {
    return lineage.ofKinds(Kind.HEIR_OF).anyMatch(relation -> relation.table().equals(identity));
  }

  /// Returns the identities of each split table. A declaration alone does not suffice, because
  /// concurrent rebuilds of two tables can use the same identity for their copies.
  private List<SortedSet<String>> splitTables() {
    var relatives = new HashMap<String, Set<String>>();
    List<Relation> splits =
        links(Kind.COPIED_TO, Kind.HEIR_OF).stream()
            .filter(link ->
                link.kind() == Kind.HEIR_OF
                    || relatives
                        .computeIfAbsent(link.table(), replacements()::relatives)
                        .contains(link.other()))
            .toList();
    return splits.stream().map(link -> reachable(link.table(), splits, true)).distinct().toList();
  }

  /// Returns the identities that rebuilds have given a table, directly or one after the other.
  private Set<String> successorsOf(String identity) {
    var successors = reachable(identity, links(Kind.COPIED_TO), false);
    successors.remove(identity);
    return successors;
  }

  /// Returns the declarations that two identities are one table, with the identities that the copies really have.
  private List<Relation> links(Kind... kinds) {
    Stream<Relation> declared =
        lineage
            .ofKinds(kinds)
            .map(link ->
                new Relation(
                    link.table(),
                    link.kind(),
                    aliasesOf(link.table()).getOrDefault(link.other(), link.other()),
                    link.name(),
                    null));
    return Stream.concat(declared, retries()).toList();
  }

  /// Links a copy that has replaced a table on one node, and that another has given up, to the copy of
  /// that node's next attempt.
  private Stream<Relation> retries() {
    return lineage
        .ofKinds(Kind.AFTER_DROP)
        .filter(first -> lineage.wasDroppedUnrenamed(first.table()))
        .filter(first -> replacements().of(first.other()).contains(first))
        .flatMap(first ->
            replacements().of(first.other()).stream()
                .filter(next -> !lineage.wasDroppedUnrenamed(next.table()))
                .filter(next -> next.lastCopy() != null)
                .map(next -> new Relation(first.table(), Kind.COPIED_TO, next.table(), "", null)));
  }

  /// Returns the copies of a table's rebuilds in place for which another node has used another identity,
  /// for example because the tool names its copies at random.
  ///
  /// @return that other identity, by the recorded one
  private Map<String, String> aliasesOf(String identity) {
    return aliases.computeIfAbsent(
        identity,
        _ -> {
          var found = new TreeMap<String, String>();
          if (lineage.isDropped(identity) && lineage.hasRebuilds(identity)) {
            List<String> recorded = lineage.history(identity).stream().map(Copy::identity).toList();
            findAliases(recorded, identity, 0, found);
            if (found.isEmpty() && !lineage.hasMarkedDrop(identity)) {
              guessAlias(recorded, found);
            }
          }
          return found;
        });
  }

  /// Follows the replacements of a table, and counts how many of its rebuilds they stand for. A recorded copy
  /// that release 0.7.0 has dropped gets no alias, because a replacement on that node is a later rebuild.
  ///
  /// @param recorded the table, and the copies of its rebuilds in place
  /// @param replaced the identity that stands for the one at the index `step`
  private void findAliases(
      List<String> recorded, String replaced, int step, Map<String, String> found) {
    List<String> rebuilds = lineage.history(replaced).stream().map(Copy::identity).toList();
    for (Relation replacement : replacements().of(replaced)) {
      int before = rebuilds.indexOf(replacement.lastCopy());
      int next = step + before + 1;
      if (before >= 0 && next < recorded.size()) {
        if (!recorded.contains(replacement.table())
            && !isCopyOfUnrecordedRebuild(replacement.table())
            && !lineage.hasUnmarkedDrop(recorded.get(next))
            && !replacements().relatives(replaced).contains(recorded.get(next))) {
          found.putIfAbsent(recorded.get(next), replacement.table());
        }
        findAliases(recorded, replacement.table(), next, found);
      }
    }
  }

  /// Release 0.7.0 records no rebuild in place, and drops its copy. A node that has replaced the table with that
  /// copy has run the same rebuild, and not one of the recorded ones.
  private boolean isCopyOfUnrecordedRebuild(String copy) {
    return lineage.hasUnmarkedDrop(copy)
        && replacements().of(copy).stream().map(Relation::table).allMatch(this::isCreatedAsHeir);
  }

  /// Takes the live copy with which an earlier release has replaced a table to be as far as the table.
  private void guessAlias(List<String> recorded, Map<String, String> found) {
    Set<String> relatives = replacements().relatives(recorded.getFirst());
    if (recorded.size() > 1 && recorded.stream().skip(1).noneMatch(relatives::contains)) {
      relatives.stream()
          .filter(relative -> tables.isLive(relative) && !isCreatedAsHeir(relative))
          .sorted()
          .findFirst()
          .ifPresent(live -> found.put(recorded.getLast(), live));
    }
  }

  private Replacements replacements() {
    if (replacements == null) {
      replacements =
          new Replacements(
              naming,
              lineage.ofKinds(Kind.AFTER_DROP, Kind.AFTER_RENAME).toList(),
              (table, copy) -> lineage.recordsOf(table).containsKey(copy),
              relation -> lineage.isReplacedBy(relation.other(), relation.table()),
              lineage::hasUnmarkedDrop);
    }
    return replacements;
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
}
