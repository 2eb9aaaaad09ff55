package dev.verdigris.discovery.definition;

import dev.verdigris.jsontree.JsonTree;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/// Converts between JSON text and maps, lists and scalars.
public final class Json {
  private static final int DEPTH_MAX = 32;
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
          .build();

  private Json() {}

  /// Parses exactly one value. Of two equal keys the later one counts, as in Go.
  public static @Nullable Object parse(String text) throws InvalidDefinitionException {
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      if (in.nextToken() == null) {
        throw new InvalidDefinitionException("the document is empty; expected a JSON object");
      }
      Object value = JsonTree.read(in);
      if (in.nextToken() != null) {
        throw new InvalidDefinitionException(
            "invalid JSON" + at(in.currentTokenLocation()) + ": more text follows the first value");
      }
      return value;
    } catch (JacksonException malformed) {
      String problem = String.valueOf(malformed.getOriginalMessage());
      throw new InvalidDefinitionException(
          "invalid JSON"
              + at(malformed.getLocation())
              + ": "
              + problem.replaceFirst(
                  "(?s) \\((start marker|for \\w+ starting|not recognized).*", ""));
    }
  }

  private static String at(@Nullable TokenStreamLocation location) {
    return location == null || location.getLineNr() < 1
        ? ""
        : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
  }

  /// Serializes maps with string keys, lists and scalars.
  public static String write(Object value) {
    return JsonTree.toText(value);
  }
}
