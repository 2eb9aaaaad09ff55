package dev.verdigris.sqlite;

/// The native pointer of a [Connection], and its limits. Another thread may lower the limit on values
/// to stop a statement, so a lock guards that limit and the closing of the connection.
final class ConnectionHandle {
  /// The longest value that SQLite may create after [#denyLargeValues].
  private static final int ABORTED_VALUE_BYTES_MAX = 4 * 1024;

  private final Object lock = new Object();

  /// The value limit that [#denyLargeValues] replaced, or 0. Guarded by `lock`.
  private int replacedValueLimit;

  // Written under `lock`, so that another thread never uses a freed connection.
  private long pointer;

  ConnectionHandle(long pointer) {
    this.pointer = pointer;
  }

  static void requirePlatformThread() {
    if (Thread.currentThread().isVirtual()) {
      throw new IllegalStateException(
          "SQLite must be called from a platform thread; a virtual thread would pin its carrier");
    }
  }

  /// Returns the pointer of an open connection.
  long require() {
    long db = pointer;
    if (db == 0) {
      throw new IllegalStateException("the connection is closed");
    }
    return db;
  }

  /// Marks the connection as closed.
  ///
  /// @return the pointer, which the caller must free; 0 if it was closed already
  long release() {
    synchronized (lock) {
      long db = pointer;
      pointer = 0;
      return db;
    }
  }

  int limit(Limit limit, int value) {
    synchronized (lock) {
      if (limit == Limit.VALUE_BYTES) {
        replacedValueLimit = 0;
      }
      return Native.limit(require(), limit.code, value);
    }
  }

  void denyLargeValues() {
    synchronized (lock) {
      if (pointer != 0 && replacedValueLimit == 0) {
        replacedValueLimit = Native.limit(pointer, Limit.VALUE_BYTES.code, ABORTED_VALUE_BYTES_MAX);
      }
    }
  }

  /// Reverts [#denyLargeValues].
  void allowLargeValues() {
    synchronized (lock) {
      if (replacedValueLimit != 0) {
        limit(Limit.VALUE_BYTES, replacedValueLimit);
      }
    }
  }

  /// Returns the argument for [#restoreValueLimit], or 0 if the limit was already as low.
  int lowerValueLimit(int bytes) {
    synchronized (lock) {
      boolean isHigher = Native.limit(pointer, Limit.VALUE_BYTES.code, -1) > bytes;
      return isHigher && replacedValueLimit == 0
          ? Native.limit(pointer, Limit.VALUE_BYTES.code, bytes)
          : 0;
    }
  }

  void restoreValueLimit(int bytes) {
    synchronized (lock) {
      if (replacedValueLimit == 0) {
        Native.limit(pointer, Limit.VALUE_BYTES.code, bytes);
      } else {
        replacedValueLimit = bytes; // for [#allowLargeValues]
      }
    }
  }
}
