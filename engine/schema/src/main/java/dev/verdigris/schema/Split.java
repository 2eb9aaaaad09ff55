package dev.verdigris.schema;

import dev.verdigris.schema.TableLineage.Copy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares two identities of a [split table][TableLineage]. Nodes have run the same migrations on
/// both, but have not necessarily got equally far.
///
/// @param dropped the identity that a client has dropped
/// @param heir a live identity
/// @param base the last rebuild that both have had, or null if they have recorded none
/// @param laterRebuilds the rebuilds that only the dropped identity has had
/// @param heirsRebuilds the rebuilds that only the heir has had
record Split(
    String dropped,
    String heir,
    @Nullable Base base,
    List<Copy> laterRebuilds,
    List<Copy> heirsRebuilds) {

  /// One rebuild, as each identity has recorded it. Both had the same definition afterwards.
  record Base(Copy ofDropped, Copy ofHeir) {}

  /// Returns false if a rebuild lies between the two that neither has recorded.
  boolean isComparable() {
    return base != null || !isHeirAhead();
  }

  /// Returns whether the live identity is the original of the dropped one. It is then no heir,
  /// because the node that has used the copy has dropped it.
  boolean isReversed() {
    return base != null && base.ofDropped().isTableItself() && !base.ofHeir().isTableItself();
  }

  boolean isHeirAhead() {
    return !heirsRebuilds.isEmpty();
  }

  /// Returns whether the dropped identity has had a rebuild after everything that the heir has had.
  boolean isDroppedAhead() {
    return !isHeirAhead() && !laterRebuilds.isEmpty();
  }

  /// Tests the copy of one of the dropped identity's rebuilds.
  boolean isBaseOrLater(String copy) {
    return base == null
        || copy.equals(base.ofDropped().identity())
        || laterRebuilds.stream().map(Copy::identity).anyMatch(copy::equals);
  }

  /// Returns how often clients have dropped an element of the dropped identity after the base.
  long removalsFromDropped(SchemaElement.Id id, ClusterNames naming) {
    return naming.rows(dropped).removalsAfter(id, this::isBaseOrLater);
  }

  long removalsFromHeir(SchemaElement.Id id, ClusterNames naming) {
    return naming
        .rows(heir)
        .removalsAfter(
            id,
            copy ->
                copy.equals(heirsBase())
                    || heirsRebuilds.stream().map(Copy::identity).anyMatch(copy::equals));
  }

  /// Returns the copy of the base, as the heir has recorded it.
  String heirsBase() {
    return base == null ? heir : base.ofHeir().identity();
  }

  /// Returns whether a client has dropped or replaced the table in a migration after the base. If
  /// that was the heir's next rebuild, its copy must exist to take the heir's place. A base that is
  /// only inferred from the order of the rebuilds is not evidence enough for a drop.
  boolean isHeirObsolete(ClusterNames naming) {
    return base != null
        && base.ofDropped().identity().equals(base.ofHeir().identity())
        && removalsFromDropped(SchemaElement.Id.TABLE, naming) > 0
        && (!isHeirAhead()
            || heirsRebuilds.stream().map(Copy::identity).anyMatch(naming.tables()::isLive));
  }
}
