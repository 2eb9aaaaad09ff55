package dev.verdigris.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is told of the rows of one table, by their primary keys: values in the order of the key,
/// each `Long`, `Double`, `String` or `byte[]`.
public sealed interface TableEvent {
  /// Changes are told from now on. What happened before is not, also not what happened while a
  /// connection was broken: whoever keeps a copy reads the table now.
  record Start() implements TableEvent {}

  /// The row is new, or at least one value of it is.
  record Changed(List<@Nullable Object> key) implements TableEvent {
    public Changed {
      key = Collections.unmodifiableList(new ArrayList<>(key));
    }
  }

  /// The row is gone.
  record Deleted(List<@Nullable Object> key) implements TableEvent {
    public Deleted {
      key = Collections.unmodifiableList(new ArrayList<>(key));
    }
  }
}
