package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.crr.tables.KeyNormalization;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.Arrays;

/// Checks that a remote key can identify a local row. Each value must already be
/// [normalized][KeyNormalization] for its column and must be stored without conversion. Otherwise
/// the peer and this node would refer to different rows.
final class KeyCheck implements PackedKey.Visitor {
  private final ReplicatedTable table;
  private final KeyNormalization[] normalizations;
  private final Affinity[] affinities;
  private boolean isNormalized;
  private boolean isStoredUnchanged;

  KeyCheck(ReplicatedTable table) {
    this.table = table;
    this.normalizations = table.normalizations().toArray(KeyNormalization[]::new);
    this.affinities = table.keyAffinities().toArray(Affinity[]::new);
  }

  /// Validates a key that has one value per key column.
  ///
  /// @throws UnmergeableException if the key is malformed or cannot identify a local row
  void require(PackedKey key) throws UnmergeableException {
    isNormalized = true;
    isStoredUnchanged = true;
    try {
      key.visit(this);
    } catch (MalformedMessageException e) {
      throw new UnmergeableException(String.valueOf(e.getMessage()));
    }
    if (!isNormalized) {
      throw new UnmergeableException(
          "a key of table "
              + table.name()
              + " is not normalized for the local collation; the primary key has a different"
              + " collation on the node that wrote the change");
    }
    if (!isStoredUnchanged) {
      throw new UnmergeableException(
          "a key of table "
              + table.name()
              + " would be converted to a different value; the primary key has a different type on"
              + " the node that wrote the change");
    }
  }

  @Override
  public void isNull(int value) {}

  @Override
  public void integer(int value, long number) {
    isStoredUnchanged &= !affinities[value].altersIntegers();
  }

  @Override
  public void real(int value, double number) {
    isStoredUnchanged &= !affinities[value].alters(SqlValue.of(number));
  }

  @Override
  public void text(int value, byte[] bytes, int from, int length) {
    if (normalizations[value] != KeyNormalization.EXACT || affinities[value].altersTexts()) {
      byte[] text = Arrays.copyOfRange(bytes, from, from + length);
      isNormalized &= Arrays.equals(text, normalizations[value].normalize(text));
      isStoredUnchanged &= !affinities[value].alters(new SqlValue.Text(text));
    }
  }

  @Override
  public void blob(int value, byte[] bytes, int from, int length) {}
}
