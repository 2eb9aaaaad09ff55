package dev.verdigris.fuzz;

import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.JsonValues;
import dev.verdigris.sqlite.JsonScanner;
import java.util.List;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/// The JSON scanner, and PostgreSQL's `jsonb` on top of it. The scanner must accept what Jackson
/// accepts and nothing else, and a printed `jsonb` value must parse and print the same again.
final class JsonTarget extends TextTarget {
  private static final JsonFactory JACKSON =
      JsonFactory.builder().disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build();

  @Override
  List<String> exampleFiles() {
    return List.of(
        "engine/base/src/test/**/Json*Test.java",
        "server/postgres/src/test/**/*Json*Test.java",
        "docs/guides/service-discovery.md");
  }

  @Override
  boolean checkText(String text) {
    boolean isJson = JsonScanner.isJson(text);
    try {
      Oracle.requireEqual("whether the text is JSON", isJsonForJackson(text), isJson);
      if (isJson && text.stripLeading().startsWith("\"")) {
        compareString(text);
      }
    } catch (StreamConstraintsException _) {
      // Jackson has lower limits on depth and on the length of numbers.
    }
    if (isJson) {
      checkJsonb(text);
    }
    return isJson;
  }

  private static boolean isJsonForJackson(String text) {
    try (JsonParser parser = JACKSON.createParser(ObjectReadContext.empty(), text)) {
      return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
    } catch (StreamReadException _) {
      return false;
    }
  }

  private static void compareString(String text) {
    try (JsonParser parser = JACKSON.createParser(ObjectReadContext.empty(), text)) {
      parser.nextToken();
      Oracle.requireEqual("the string", parser.getString(), new JsonScanner(text).string());
    } catch (JsonScanner.MalformedJsonException failure) {
      throw new AssertionError("the scanner rejects a string that it accepted before", failure);
    }
  }

  private static void checkJsonb(String text) {
    String printed;
    try {
      JsonValues.members(text);
      printed = JsonValues.print(JsonValues.parse(text));
    } catch (InvalidValueException _) {
      return; // PostgreSQL also rejects U+0000, and numbers beyond its range
    }
    Oracle.requireEqual("the round trip", printed, JsonValues.print(JsonValues.parse(printed)));
  }
}
