package dev.verdigris.cli.security;

import dev.verdigris.access.Policy;
import dev.verdigris.access.PolicyDocument;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.discovery.definition.FileSyntax;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.json.JsonTrees;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/// Reads policies and tokens, as in the files of `user add` and `user set`.
public final class PolicyFiles {
  /// A shorter token could be guessed. Consul's have 36 characters.
  public static final int TOKEN_CHARS_MIN = 16;

  private static final int TOKEN_CHARS_MAX = 512;

  private PolicyFiles() {}

  /// Merges policy files and service patterns into one policy.
  ///
  /// @param notices receives at most one line for the operator
  static Policy read(List<Path> files, List<String> services, Consumer<String> notices) {
    var rules = new ArrayList<Policy.Rule>();
    var skipped = new TreeSet<String>();
    for (Path file : files) {
      PolicyDocument document = parse(file);
      rules.addAll(document.rules());
      skipped.addAll(document.skipped());
    }
    try {
      rules.addAll(services.isEmpty() ? List.of() : Policy.rulesForServices(services));
      var policy = new Policy(rules);
      if (!skipped.isEmpty()) {
        notices.accept(
            "skipped the rules for features that Verdigris lacks: " + String.join(", ", skipped));
      } else if (rules.isEmpty()) {
        notices.accept("the policy has no rules, so it denies everything");
      }
      return policy;
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailedException(String.valueOf(invalid.getMessage()));
    }
  }

  private static PolicyDocument parse(Path file) {
    String text = text(file);
    try {
      return parse(file.toString(), text);
    } catch (InvalidDefinitionException invalid) {
      throw new CommandFailedException(file + ": " + invalid.getMessage());
    }
  }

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

  /// Reads a secret that clients already have. Messages do not quote it.
  static String readToken(Path file) {
    String token = text(file).strip();
    if (token.length() < TOKEN_CHARS_MIN
        || token.length() > TOKEN_CHARS_MAX
        || !token.chars().allMatch(c -> c > ' ' && c <= '~')) {
      throw new CommandFailedException(
          "%s must contain only the token: %d to %d printable ASCII characters without spaces"
              .formatted(file, TOKEN_CHARS_MIN, TOKEN_CHARS_MAX));
    }
    return token;
  }

  private static String text(Path file) {
    try {
      return TextFile.read(file);
    } catch (TextFileException unreadable) {
      throw new CommandFailedException(String.valueOf(unreadable.getMessage()));
    }
  }
}
