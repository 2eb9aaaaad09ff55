package dev.verdigris.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An event of [TableUpdates], which identifies a changed row by its primary key. The key values
/// are in primary key order, and each is a `Long`, `Double`, `String` or `byte[]`.
public sealed interface TableEvent {
  /// Marks the start of the stream, and is sent again after each reconnection. Earlier changes are
  /// not reported, including those made while disconnected, so a program that keeps a copy of the
  /// table must reload it now.
  record Start() implements TableEvent {}

  /// Reports that a row was inserted or that at least one of its values changed.
  record Changed(List<@Nullable Object> key) implements TableEvent {
    public Changed {
      key = Collections.unmodifiableList(new ArrayList<>(key));
    }
  }

  /// Reports that a row was deleted.
  record Deleted(List<@Nullable Object> key) implements TableEvent {
    public Deleted {
      key = Collections.unmodifiableList(new ArrayList<>(key));
    }
  }
}
