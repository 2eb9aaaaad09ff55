package dev.verdigris.client;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The unmodifiable values of a [LiveEvent], with what [LiveRows] needs besides. The events cannot
/// carry that themselves, because a new component or variant would break programs that match them.
final class LiveValues extends AbstractList<@Nullable Object> {
  private final List<@Nullable Object> values;

  /// The row's place in the query's `ORDER BY`; empty if there is none.
  final String sortKey;

  /// The changes that follow this one in its batch of transactions. Set only on the first change.
  List<LiveEvent.Change> rest = List.of();

  LiveValues(List<@Nullable Object> values, String sortKey) {
    this.values = values;
    this.sortKey = sortKey;
  }

  static LiveValues of(List<@Nullable Object> values) {
    return values instanceof LiveValues known ? known : new LiveValues(new ArrayList<>(values), "");
  }

  @Override
  public @Nullable Object get(int index) {
    return values.get(index);
  }

  @Override
  public int size() {
    return values.size();
  }
}
