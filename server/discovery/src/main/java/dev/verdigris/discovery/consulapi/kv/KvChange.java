package dev.verdigris.discovery.consulapi.kv;

/// A write to the KV store.
public sealed interface KvChange {
  /// Returns the keys that may change.
  KeyRange range();

  /// @param flags an unsigned integer
  record Put(String key, byte[] value, long flags) implements KvChange {
    @Override
    public KeyRange range() {
      return KeyRange.of(key);
    }
  }

  record Delete(KeyRange range) implements KvChange {}
}
