package dev.verdigris.cli.kv;

import dev.verdigris.discovery.consulapi.kv.KvStore;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A key with its value.
///
/// @param flags an unsigned integer
record KvEntry(String key, byte[] value, long flags) {
  /// Returns a key or prefix without its leading slash, as Consul's command does.
  static String normalize(String key) {
    return key.startsWith("/") ? key.substring(1) : key;
  }

  /// Returns whether a key only groups others, and so needs no value.
  static boolean isFolder(String key) {
    return key.endsWith("/");
  }

  /// Returns why the Consul API would reject the entry, or null.
  @Nullable String problem() {
    if (key.isEmpty()) {
      return "the key is empty";
    } else if (key.length() > KvStore.KEY_CHARS_MAX
        || key.indexOf('\0') >= 0
        || !StandardCharsets.UTF_8.newEncoder().canEncode(key)) {
      return "a key must have at most "
          + KvStore.KEY_CHARS_MAX
          + " valid characters, and no NUL character";
    }
    return value.length > KvStore.VALUE_BYTES_MAX
        ? "the value is larger than " + (KvStore.VALUE_BYTES_MAX >> 10) + " KiB"
        : null;
  }
}
