package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import org.jspecify.annotations.Nullable;

/// Parses the body of a request into maps, lists and scalars.
final class JsonBody {
  private JsonBody() {}

  static @Nullable Object parse(byte[] body) throws InvalidDefinitionException {
    Definitions.requireSize(body.length);
    try {
      return Json.parse(TextFile.decode(body, "the request"));
    } catch (TextFileException malformed) {
      throw new InvalidDefinitionException(String.valueOf(malformed.getMessage()));
    }
  }
}
