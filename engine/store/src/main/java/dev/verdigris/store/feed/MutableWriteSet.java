package dev.verdigris.store.feed;

import dev.verdigris.store.TouchedKeys;
import dev.verdigris.store.WriteSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// A [WriteSet] that the writer thread fills. The consumer of the feed only reads it.
final class MutableWriteSet implements WriteSet {
  private final Map<String, KeyBuffer> byTable = new LinkedHashMap<>();
  private boolean schemaChanged;
  private long number;
  private volatile boolean rolledBack;

  MutableWriteSet() {}

  @Override
  public Map<String, TouchedKeys> byTable() {
    return Collections.unmodifiableMap(byTable);
  }

  @Override
  public boolean changesSchema() {
    return schemaChanged;
  }

  @Override
  public long number() {
    return number;
  }

  @Override
  public boolean isRolledBack() {
    return rolledBack;
  }

  boolean isEmpty() {
    return byTable.isEmpty() && !schemaChanged;
  }

  KeyBuffer keysOf(String table) {
    return byTable.computeIfAbsent(table, _ -> new KeyBuffer());
  }

  void touchSchema() {
    schemaChanged = true;
  }

  void setNumber(long newNumber) {
    number = newNumber;
  }

  void markRolledBack() {
    rolledBack = true;
  }

  long sizeBytes() {
    long bytes = 0;
    for (KeyBuffer keys : byTable.values()) {
      bytes += keys.sizeBytes();
    }
    return bytes;
  }
}
