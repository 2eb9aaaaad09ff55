package dev.verdigris.cli.security;

import dev.verdigris.access.Policy;
import dev.verdigris.access.PolicyDocument;
import dev.verdigris.access.TokenHash;
import dev.verdigris.agent.users.PolicyParser;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Reads policies and tokens, as in the files of `user add` and `user set`.
final class PolicyFiles {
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
      return PolicyParser.parse(file.toString(), text);
    } catch (InvalidDefinitionException invalid) {
      throw new CommandFailedException(file + ": " + invalid.getMessage());
    }
  }

  /// Reads a secret that clients already have. Messages do not quote it.
  static String readToken(Path file) {
    String token = text(file).strip();
    if (token.length() < TokenHash.TOKEN_CHARS_MIN
        || token.length() > TOKEN_CHARS_MAX
        || !token.chars().allMatch(c -> c > ' ' && c <= '~')) {
      throw new CommandFailedException(
          "%s must contain only the token: %d to %d printable ASCII characters without spaces"
              .formatted(file, TokenHash.TOKEN_CHARS_MIN, TOKEN_CHARS_MAX));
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
