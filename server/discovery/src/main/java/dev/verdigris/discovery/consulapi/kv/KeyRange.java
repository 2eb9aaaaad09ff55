package dev.verdigris.discovery.consulapi.kv;

/// One key, or all keys that start with a prefix.
public record KeyRange(String key, boolean isPrefix) {
  static final KeyRange ALL = new KeyRange("", true);

  static KeyRange of(String key) {
    return new KeyRange(key, false);
  }
}
