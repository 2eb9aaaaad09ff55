package dev.verdigris.consul;

import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Parses JSON into maps, lists and scalars.
final class Json {

  private Json() {}

  /// @throws IOException if the input is not exactly one complete JSON value
  static @Nullable Object parse(byte[] json) throws IOException {
    try {
      return JsonTrees.parseFirst(json);
    } catch (JacksonException malformed) {
      throw new IOException("not JSON: " + JsonTrees.reasonOf(malformed), malformed);
    }
  }
}
