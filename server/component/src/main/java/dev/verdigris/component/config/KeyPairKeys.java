package dev.verdigris.component.config;

import dev.verdigris.net.tls.KeyFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The reloadable keys `cert_file`, `key_file` and `key_password` of a table such as `api.tls`.
public record KeyPairKeys(
    String table, Key<Path> certFile, Key<Path> keyFile, Key<String> password) {
  /// @param certificate the [description][Key#describe] of `cert_file`
  public static KeyPairKeys of(String table, String certificate) {
    String required = "required in `[" + table + "]`";
    return new KeyPairKeys(
        table,
        Key.of(table + ".cert_file", Types.PATH)
            .reloadable()
            .describeDefault(required)
            .describe(certificate),
        Key.of(table + ".key_file", Types.PATH)
            .reloadable()
            .describeDefault(required)
            .describe("The private key of `cert_file`."),
        Key.of(table + ".key_password", Types.TEXT)
            .secret()
            .reloadable()
            .describe("Password of an encrypted key."));
  }

  /// Returns `others` and these keys.
  public List<Key<?>> and(Key<?>... others) {
    return Stream.concat(Stream.of(others), Stream.of(certFile, keyFile, password)).toList();
  }

  /// Requires both files if the table is present.
  public void check(Values values) {
    if (values.has(table)) {
      values.require(certFile);
      values.require(keyFile);
    }
  }

  /// Returns the files, or null if the table is absent.
  public @Nullable KeyFiles find(Values values) {
    return values.has(table) ? get(values) : null;
  }

  public KeyFiles get(Values values) {
    return new KeyFiles(
        values.get(certFile), values.get(keyFile), values.find(password).orElse(null));
  }
}
