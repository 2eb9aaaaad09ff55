package dev.verdigris.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/// The limits and errors with which SQL functions read a JSON argument into a [tree][JsonTrees].
public final class JsonText {
  /// The maximum nesting depth of arrays and objects.
  static final int NESTING_MAX = 128;

  /// Limited because parsing a number takes time quadratic in its length.
  static final int NUMBER_CHARACTERS_MAX = 1_000;

  /// Keys are users' data, so they may be as long as any value, and are not kept for reuse.
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(NESTING_MAX)
                  .maxNumberLength(NUMBER_CHARACTERS_MAX)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private JsonText() {}

  /// @throws IllegalArgumentException if `text` is not exactly one JSON value
  public static @Nullable Object parse(String text) {
    try {
      return JsonTrees.parse(FACTORY, text);
    } catch (JacksonException malformed) {
      TokenStreamLocation location = malformed.getLocation();
      long offset = location == null ? -1 : location.getCharOffset();
      throw new IllegalArgumentException(
          "malformed JSON"
              + (offset < 0 ? "" : " at character " + offset)
              + ": "
              + JsonTrees.reasonOf(malformed),
          malformed);
    }
  }
}
