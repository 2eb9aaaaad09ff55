package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.crr.tables.KeyNormalization;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.MalformedMessage;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.Arrays;

/// Whether keys of peers can name rows of a table: each value must be in the [form][KeyNormalization] that
/// its column has here, and be stored as it is. Else peers and this node would mean different rows.
final class KeyCheck implements PackedKey.Visitor {
  private final ReplicatedTable table;
  private final KeyNormalization[] forms;
  private final Affinity[] affinities;
  private boolean isInForm;
  private boolean isKept;

  KeyCheck(ReplicatedTable table) {
    this.table = table;
    this.forms = table.forms().toArray(KeyNormalization[]::new);
    this.affinities = table.keyAffinities().toArray(Affinity[]::new);
  }

  /// @param key of as many values as the table's
  /// @throws Unmergeable if it is malformed, or can name no row here
  void require(PackedKey key) throws Unmergeable {
    isInForm = true;
    isKept = true;
    try {
      key.visit(this);
    } catch (MalformedMessage e) {
      throw new Unmergeable(String.valueOf(e.getMessage()));
    }
    if (!isInForm) {
      throw new Unmergeable(
          "a key of table "
              + table.name()
              + " is not in the form "
              + "that the collation of the key has here: the table's key has another "
              + "collation where the change was made");
    }
    if (!isKept) {
      throw new Unmergeable(
          "a key of table "
              + table.name()
              + " would be another value here:"
              + " the table's key has another type where the change was made");
    }
  }

  @Override
  public void isNull(int value) {}

  @Override
  public void integer(int value, long number) {
    isKept &= !affinities[value].altersIntegers();
  }

  @Override
  public void real(int value, double number) {
    isKept &= !affinities[value].alters(SqlValue.of(number));
  }

  @Override
  public void text(int value, byte[] bytes, int from, int length) {
    if (forms[value] != KeyNormalization.EXACT || affinities[value].altersTexts()) {
      byte[] text = Arrays.copyOfRange(bytes, from, from + length);
      isInForm &= Arrays.equals(text, forms[value].of(text));
      isKept &= !affinities[value].alters(new SqlValue.Text(text));
    }
  }

  @Override
  public void blob(int value, byte[] bytes, int from, int length) {}
}
