package dev.verdigris.schema;

import dev.verdigris.crr.tables.Identities;
import dev.verdigris.schema.TableLineage.Kind;
import dev.verdigris.schema.TableLineage.Relation;
import dev.verdigris.sql.Name;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the [split tables][TableLineage] of which every identity has been dropped.
final class LossFinder {
  private final TableLineage lineage;
  private final ClusterNames naming;

  LossFinder(TableLineage lineage, ClusterNames naming) {
    this.lineage = lineage;
    this.naming = naming;
  }

  /// Two identities that may have been the tables of a rebuild.
  ///
  /// @param isRenamedFirst whether the original was renamed, and the copy created under its name
  record Rebuild(String original, String copy, boolean isRenamedFirst) {}

  /// Returns whether the drop of a table may turn out to be a [loss][#findLoss].
  boolean mayBeLost(String identity) {
    return lineage.hasUnmarkedDrops()
        || lineage.hasRebuilds(identity)
        || lineage.wasDroppedUnrenamed(identity) && isRenamed(identity);
  }

  /// Finds the rebuild that has left a table without any live identity: one node has replaced the
  /// original with the copy, and another has dropped the copy: in a rebuild by release 0.7.0, or after
  /// a failed attempt.
  ///
  /// That looks much like a replacement that is followed by `DROP TABLE`. In doubt, a table that still
  /// has rows counts as lost. They may be under the other identity, whose nodes may be gone.
  ///
  /// @param identity the dropped identity under which this node had the table
  /// @param wasEmptied tests whether the drop of an identity has deleted rows, which that of a copy
  ///     never does
  /// @return null if a client has dropped the table
  @Nullable Rebuild findLoss(
      String identity, Predicate<String> hasRows, Predicate<String> wasEmptied) {
    return possibleRebuilds()
        .filter(rebuild -> rebuild.original().equals(identity) || rebuild.copy().equals(identity))
        .filter(rebuild -> lineage.isDropped(rebuild.original()))
        .filter(rebuild -> isGivenUp(rebuild, wasEmptied))
        .filter(rebuild ->
            lineage.hasUnmarkedDrop(identity)
                ? hasRows.test(rebuild.original()) || hasRows.test(rebuild.copy())
                : wasReplaced(rebuild))
        .findFirst()
        .orElse(null);
  }

  /// Returns whether a copy was dropped by a node on which it had not replaced the table.
  private boolean isGivenUp(Rebuild rebuild, Predicate<String> wasEmptied) {
    if (lineage.hasUnmarkedDrop(rebuild.copy())) {
      return !wasEmptied.test(rebuild.copy());
    }
    return lineage.wasDroppedUnrenamed(rebuild.copy())
        && (!rebuild.isRenamedFirst() || lineage.isReplacedBy(rebuild.original(), rebuild.copy()));
  }

  /// A table that was renamed to the name of a dropped one is a copy that has replaced it. Or it is an
  /// original to which release 0.7.0 has given its name back, after it has dropped the copy.
  private Stream<Rebuild> possibleRebuilds() {
    return lineage
        .ofKinds(Kind.AFTER_DROP)
        .filter(relation -> isRenamed(relation.table()))
        .filter(relation -> !lineage.isHeirOf(relation.table(), relation.other()))
        .flatMap(this::interpretations)
        .filter(rebuild -> !isRenamed(rebuild.copy()) || wasReplaced(rebuild));
  }

  /// A table that was created under the name is no such copy, even if a later migration has renamed it.
  /// It is an original only if the dropped table had taken the name from it.
  private Stream<Rebuild> interpretations(Relation relation) {
    var asOriginal = new Rebuild(relation.table(), relation.other(), true);
    return Name.of(relation.name()).is(Identities.initialName(relation.table()))
        ? Stream.of(asOriginal)
            .filter(_ -> !lineage.hasSucceeded(relation.table(), relation.other()))
        : Stream.of(new Rebuild(relation.other(), relation.table(), false), asOriginal);
  }

  /// The record of a rebuild has the form of a rename of its copy to the initial name, which does not count.
  private boolean isRenamed(String identity) {
    ClusterNames.Rows rows = naming.rows(identity);
    return rows.pastNames().containsKey(SchemaElement.Id.TABLE)
        || rows.namesOf(SchemaElement.Id.TABLE, Identities.initialName(identity)).size() > 1;
  }

  /// Returns whether some node has let the copy replace a table.
  private boolean wasReplaced(Rebuild rebuild) {
    return !rebuild.isRenamedFirst() || lineage.hasReplacedAny(rebuild.copy());
  }

  /// Returns the identities of a rebuild, and the dropped ones that had the copy's name before.
  List<String> identitiesOf(Rebuild rebuild) {
    Stream<String> earlier =
        lineage
            .ofKinds(Kind.values())
            .filter(relation -> relation.table().equals(rebuild.copy()))
            .map(Relation::other)
            .filter(lineage::isDropped);
    return Stream.concat(Stream.of(rebuild.original(), rebuild.copy()), earlier)
        .distinct()
        .toList();
  }
}
