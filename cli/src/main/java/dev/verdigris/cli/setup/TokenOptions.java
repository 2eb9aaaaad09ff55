package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.pki.TokenLimits;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/// The limits of a new join token.
final class TokenOptions {
  private static final Pattern DURATION = Pattern.compile("(\\d{1,9})([smhd])");
  private static final String UNLIMITED = "unlimited";

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description =
          "How long the join token is valid, such as 90s, 15m or 7d, or unlimited (default: 1h).")
  private String ttl = "1h";

  @Option(
      names = "--uses",
      paramLabel = "COUNT",
      description =
          "How many hosts may join with the token, or unlimited (default: 10). Only an unlimited"
              + " token works at every signer.")
  private String uses = "10";

  @Option(
      names = "--replace",
      description = "Let a host take the name of a node that is down, which revokes that node.")
  private boolean replaces;

  @Option(names = "--signer", description = "Make each host that joins with the token a signer.")
  private boolean addsSigners;

  TokenLimits limits() {
    if (!uses.equals(UNLIMITED) && !uses.matches("\\d{1,9}")) {
      throw new CommandFailedException("--uses must be a number or unlimited, not " + uses);
    }
    try {
      return new TokenLimits(
          ttl.equals(UNLIMITED) ? TokenLimits.UNLIMITED_LIFETIME : duration("--ttl", ttl),
          uses.equals(UNLIMITED) ? TokenLimits.UNLIMITED : Long.parseLong(uses),
          replaces,
          addsSigners);
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailedException(String.valueOf(invalid.getMessage()));
    }
  }

  static Duration duration(String option, String text) {
    Matcher parts = DURATION.matcher(text);
    if (!parts.matches()) {
      throw new CommandFailedException(
          option + " must be a number followed by s, m, h or d, not " + text);
    }
    Duration unit =
        switch (parts.group(2)) {
          case "s" -> Duration.ofSeconds(1);
          case "m" -> Duration.ofMinutes(1);
          case "h" -> Duration.ofHours(1);
          default -> Duration.ofDays(1);
        };
    return unit.multipliedBy(Long.parseLong(parts.group(1)));
  }

  String describe() {
    return "The join token is valid for "
        + ttl.replace(UNLIMITED, "as long as the CA")
        + " and admits "
        + (uses.equals("1") ? "one host." : uses.replace(UNLIMITED, "any number of") + " hosts.");
  }
}
