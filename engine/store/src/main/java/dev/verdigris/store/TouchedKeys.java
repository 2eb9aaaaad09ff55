package dev.verdigris.store;

import dev.verdigris.model.PackedKey;
import java.util.function.Consumer;

/// The keys of one table that a transaction has touched.
public interface TouchedKeys {
  /// Returns whether any row of the table may have changed, in which case no keys are listed.
  boolean isAll();

  int count();

  /// Visits the keys in the order in which they were touched. A key may occur more than once.
  void forEach(Consumer<PackedKey> visitor);
}
