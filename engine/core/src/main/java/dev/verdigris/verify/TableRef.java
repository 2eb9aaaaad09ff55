package dev.verdigris.verify;

import java.util.Comparator;

/// Identifies a replicated table on every node, as changesets do.
///
/// @param name the name that changes to the table carry
/// @param keyColumns the number of primary key columns
public record TableRef(String name, int keyColumns) implements Comparable<TableRef> {
  private static final Comparator<TableRef> ORDER =
      Comparator.comparing(TableRef::name).thenComparingInt(TableRef::keyColumns);

  @Override
  public int compareTo(TableRef other) {
    return ORDER.compare(this, other);
  }
}
