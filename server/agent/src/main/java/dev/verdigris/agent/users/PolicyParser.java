package dev.verdigris.agent.users;

import dev.verdigris.access.PolicyDocument;
import dev.verdigris.discovery.definition.FileSyntax;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.json.JsonTrees;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/// Parses the rules of a policy in Consul's syntax.
public final class PolicyParser {
  private PolicyParser() {}

  /// Parses rules in HCL or JSON.
  public static PolicyDocument parse(String fileName, String text)
      throws InvalidDefinitionException {
    try {
      Object document = FileSyntax.parse(fileName, text);
      if (text.stripLeading().startsWith("{")) {
        rejectRepeatedKeys(text);
      }
      return PolicyDocument.read(document);
    } catch (IllegalArgumentException invalid) {
      throw new InvalidDefinitionException(String.valueOf(invalid.getMessage()));
    }
  }

  /// The JSON parser keeps only the last of two equal keys, which could drop a denial.
  private static void rejectRepeatedKeys(String json) {
    JsonFactory strict =
        JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();
    try (JsonParser in = strict.createParser(ObjectReadContext.empty(), json)) {
      in.nextToken();
      in.skipChildren();
    } catch (JacksonException repeated) {
      throw new IllegalArgumentException(
          JsonTrees.reasonOf(repeated) + "; merge the two objects", repeated);
    }
  }
}
