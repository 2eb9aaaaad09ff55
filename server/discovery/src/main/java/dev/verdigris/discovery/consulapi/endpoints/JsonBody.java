package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.FileSyntax;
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

  /// Parses a service, check or query, and counts its fields that have no effect.
  static @Nullable Object definition(Request request) throws InvalidDefinitionException {
    Object json = parse(request.body());
    FileSyntax.ignoredFields(json).forEach(_ -> request.countIgnored());
    return json;
  }
}
