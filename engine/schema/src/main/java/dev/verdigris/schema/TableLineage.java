package dev.verdigris.schema;

import static java.util.Objects.requireNonNull;

import dev.verdigris.crr.tables.Identities;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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

  /// The mark of the drop of a table that has never been renamed, which may be a copy that a client has given up.
  private static final String UNRENAMED = "dropped";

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

  /// Two identities that may have been the tables of a rebuild.
  ///
  /// @param isRenamedFirst whether the original was renamed, and the copy created under its name
  record Rebuild(String original, String copy, boolean isRenamedFirst) {}

  private final ClusterNames naming;
  private final Namespace tables;
  private final List<Relation> relations;

  /// The rebuilds in place of each identity.
  private final Map<String, List<Copy>> copies;

  /// The marks of the drops that have arrived themselves, with their deletions, and not only as restatements.
  private final Map<String, String> drops;

  // Derived on first use.
  private @Nullable Replacements replacements;
  private final Map<String, Map<String, String>> aliases = new TreeMap<>();

  TableLineage(
      ClusterNames naming,
      List<Relation> relations,
      Map<String, List<Copy>> copies,
      Map<String, String> drops) {
    this.naming = naming;
    this.tables = naming.tables();
    this.relations = relations;
    this.copies = copies;
    this.drops = drops;
  }

  private Replacements replacements() {
    if (replacements == null) {
      replacements =
          new Replacements(
              naming,
              ofKinds(Kind.AFTER_DROP, Kind.AFTER_RENAME).toList(),
              (table, copy) -> recordsOf(table).containsKey(copy),
              relation -> replacedBy(relation.table()).equals(drops.get(relation.other())));
    }
    return replacements;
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
          if (drops.containsKey(identity) && copies.containsKey(identity)) {
            List<String> recorded = history(identity).stream().map(Copy::identity).toList();
            findAliases(recorded, identity, 0, found);
            if (found.isEmpty() && !hasMarkedDrop(identity)) {
              guessAlias(recorded, found);
            }
          }
          return found;
        });
  }

  /// Follows the replacements of a table, and counts how many of its rebuilds they stand for.
  ///
  /// @param recorded the table, and the copies of its rebuilds in place
  /// @param replaced the identity that stands for the one at the index `step`
  private void findAliases(
      List<String> recorded, String replaced, int step, Map<String, String> found) {
    List<String> rebuilds = history(replaced).stream().map(Copy::identity).toList();
    for (Relation replacement : replacements().of(replaced)) {
      int before = rebuilds.indexOf(replacement.lastCopy());
      int next = step + before + 1;
      if (before >= 0 && next < recorded.size()) {
        if (!recorded.contains(replacement.table())
            && !replacements().relatives(replaced).contains(recorded.get(next))) {
          found.putIfAbsent(recorded.get(next), replacement.table());
        }
        findAliases(recorded, replacement.table(), next, found);
      }
    }
  }

  /// Takes the live copy with which an earlier release has replaced a table to be as far as the table.
  private void guessAlias(List<String> recorded, Map<String, String> found) {
    Set<String> relatives = replacements().relatives(recorded.getFirst());
    if (recorded.size() > 1 && recorded.stream().skip(1).noneMatch(relatives::contains)) {
      relatives.stream()
          .filter(tables::isLive)
          .sorted()
          .findFirst()
          .ifPresent(live -> found.put(recorded.getLast(), live));
    }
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

  /// Returns the declarations that two identities are one table, with the identities that the copies really have.
  private List<Relation> links(Kind... kinds) {
    return ofKinds(kinds)
        .map(
            link ->
                new Relation(
                    link.table(),
                    link.kind(),
                    aliasesOf(link.table()).getOrDefault(link.other(), link.other()),
                    link.name(),
                    null))
        .toList();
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

  boolean hasMarkedDrop(String identity) {
    return !drops.getOrDefault(identity, UNMARKED).equals(UNMARKED);
  }

  /// Returns whether the drop of a table may turn out to be a [loss][#findLoss].
  boolean mayBeLost(String identity) {
    return drops.containsValue(UNMARKED) || copies.containsKey(identity);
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
  private List<Copy> history(String identity) {
    var itself = new Copy(identity, null, Map.of());
    return Stream.concat(Stream.of(itself), rebuildsAfter(identity, identity).stream()).toList();
  }

  /// Follows a table's rebuilds from one of its copies, up to the first whose record has not arrived.
  /// The records fork if a node has replayed a rebuild for which release 0.7.0 had written none.
  private List<Copy> rebuildsAfter(String identity, String copy) {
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
  private Map<String, Copy> recordsOf(String identity) {
    var records = new TreeMap<String, Copy>();
    records.put(identity, new Copy(identity, null, Map.of()));
    copies.getOrDefault(identity, List.of()).forEach(copy -> records.put(copy.identity(), copy));
    return records;
  }

  /// Compares each dropped identity with the live one that stands for the same table.
  List<Split> splits() {
    return splitTables().stream()
        .flatMap(
            identities ->
                identities.reversed().stream()
                    .filter(tables::isLive)
                    .limit(1)
                    .flatMap(heir -> compareAll(identities, heir)))
        .filter(split -> !split.isReversed())
        .toList();
  }

  /// Returns the splits in which a client's drop also [applies to a live identity][Split#isHeirObsolete].
  List<Split> obsoleteHeirs() {
    return splitTables().stream()
        .flatMap(
            identities ->
                identities.stream()
                    .filter(tables::isLive)
                    .flatMap(
                        live ->
                            compareAll(identities, live)
                                .filter(split -> split.isHeirObsolete(naming))
                                .limit(1)))
        .toList();
  }

  private Stream<Split> compareAll(SortedSet<String> identities, String heir) {
    return identities.stream().filter(drops::containsKey).map(dropped -> compare(dropped, heir));
  }

  private Split compare(String dropped, String heir) {
    Map<String, String> aliased = aliasesOf(dropped);
    Map<String, Copy> ofDropped = new TreeMap<>();
    recordsOf(dropped)
        .forEach((copy, record) -> ofDropped.put(aliased.getOrDefault(copy, copy), record));
    Map<String, Copy> ofHeir = recordsOf(heir);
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
            .min(Comparator.comparing(copy -> UNMARKED.equals(drops.get(copy))))
            .orElse(null);
    if (base != null) {
      var both =
          new Split.Base(requireNonNull(ofDropped.get(base)), requireNonNull(ofHeir.get(base)));
      return new Split(
          dropped,
          heir,
          both,
          rebuildsAfter(dropped, both.ofDropped().identity()),
          rebuildsAfter(heir, base));
    }
    if (!isCreatedAsHeir(heir)) {
      return new Split(dropped, heir, null, List.of(), history(heir)); // it descends from a copy
    }
    // The heir was created with the result of the rebuilds that release 0.7.0 has run.
    List<Copy> later =
        rebuildsAfter(dropped, dropped).stream()
            .filter(copy -> !UNMARKED.equals(drops.get(copy.identity())))
            .filter(copy -> !isHeirOf(heir, aliased.getOrDefault(copy.identity(), copy.identity())))
            .toList();
    return new Split(dropped, heir, null, later, rebuildsAfter(heir, heir));
  }

  /// Returns the identities that rebuilds have given a table, directly or one after the other.
  private Set<String> successorsOf(String identity) {
    var successors = reachable(identity, links(Kind.COPIED_TO), false);
    successors.remove(identity);
    return successors;
  }

  /// Returns the live identities that must yield to another one of the same table.
  List<String> duplicates() {
    return splitTables().stream()
        .map(identities -> identities.stream().filter(tables::isLive).toList())
        .flatMap(
            live ->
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
    List<String> names =
        naming.rows(identity).namesOf(SchemaElement.Id.TABLE, Identities.initialName(identity));
    return names.size() == 1 ? names : names.subList(1, names.size());
  }

  private boolean isHeirOf(String heir, String dropped) {
    return ofKinds(Kind.HEIR_OF)
        .anyMatch(relation -> relation.table().equals(heir) && relation.other().equals(dropped));
  }

  /// Returns whether a rebuild has given a name to some identity of a table, to leave its own to the copy.
  boolean isTemporaryName(String identity, String name) {
    Set<String> identities = reachable(identity, links(Kind.COPIED_TO, Kind.HEIR_OF), true);
    return ofKinds(Kind.AFTER_RENAME)
        .filter(relation -> relation.name().equals(name) && identities.contains(relation.other()))
        .filter(relation -> !successorsOf(relation.table()).contains(relation.other()))
        .anyMatch(
            relation ->
                identities.contains(relation.table())
                    || replacedBy(relation.table()).equals(drops.get(relation.other())));
  }

  private boolean isCreatedAsHeir(String identity) {
    return ofKinds(Kind.HEIR_OF).anyMatch(relation -> relation.table().equals(identity));
  }

  /// Returns the identities of each split table. A declaration alone does not suffice, because
  /// concurrent rebuilds of two tables can use the same identity for their copies.
  private List<SortedSet<String>> splitTables() {
    var relatives = new HashMap<String, Set<String>>();
    List<Relation> splits =
        links(Kind.COPIED_TO, Kind.HEIR_OF).stream()
            .filter(
                link ->
                    link.kind() == Kind.HEIR_OF
                        || relatives
                            .computeIfAbsent(link.table(), replacements()::relatives)
                            .contains(link.other()))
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
  /// original with the copy, and another has dropped the copy: in a rebuild by release 0.7.0, or after
  /// a failed attempt.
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
        .filter(rebuild -> isGivenUp(rebuild, wasEmptied))
        .filter(rebuild -> UNMARKED.equals(drops.get(identity)) ? hasRows : wasReplaced(rebuild))
        .findFirst()
        .orElse(null);
  }

  /// Returns whether a copy was dropped by a node on which it had not replaced the table.
  private boolean isGivenUp(Rebuild rebuild, Predicate<String> wasEmptied) {
    String mark = drops.get(rebuild.copy());
    if (UNMARKED.equals(mark)) {
      return !wasEmptied.test(rebuild.copy());
    }
    return UNRENAMED.equals(mark)
        && (!rebuild.isRenamedFirst()
            || replacedBy(rebuild.copy()).equals(drops.get(rebuild.original())));
  }

  /// A table that was renamed to the name of a dropped one is a copy that has replaced it. Or it is an
  /// original to which release 0.7.0 has given its name back, after it has dropped the copy.
  private Stream<Rebuild> possibleRebuilds() {
    return ofKinds(Kind.AFTER_DROP)
        .filter(relation -> isRenamed(relation.table()))
        .filter(relation -> !isHeirOf(relation.table(), relation.other()))
        .flatMap(
            relation ->
                Stream.of(
                    new Rebuild(relation.other(), relation.table(), false),
                    new Rebuild(relation.table(), relation.other(), true)))
        .filter(rebuild -> !isRenamed(rebuild.copy()) || wasReplaced(rebuild));
  }

  private boolean isRenamed(String identity) {
    return naming.rows(identity).renames().containsKey(SchemaElement.Id.TABLE);
  }

  /// Returns whether some node has let the copy replace a table.
  private boolean wasReplaced(Rebuild rebuild) {
    return !rebuild.isRenamedFirst() || drops.containsValue(replacedBy(rebuild.copy()));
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
