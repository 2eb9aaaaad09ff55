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

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "How long the join token is valid, such as 90s, 15m or 7d (default: 1h).")
  private String ttl = "1h";

  @Option(
      names = "--uses",
      paramLabel = "COUNT",
      description = "How many hosts may join with the token (default: 10).")
  private long uses = 10;

  TokenLimits limits() {
    Matcher parts = DURATION.matcher(ttl);
    if (!parts.matches()) {
      throw new CommandFailedException(
          "--ttl must be a number followed by s, m, h or d, not " + ttl);
    }
    Duration unit =
        switch (parts.group(2)) {
          case "s" -> Duration.ofSeconds(1);
          case "m" -> Duration.ofMinutes(1);
          case "h" -> Duration.ofHours(1);
          default -> Duration.ofDays(1);
        };
    try {
      return new TokenLimits(unit.multipliedBy(Long.parseLong(parts.group(1))), uses);
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailedException(String.valueOf(invalid.getMessage()));
    }
  }

  String describe() {
    return "The token is valid for "
        + ttl
        + " and admits "
        + (uses == 1 ? "one host." : uses + " hosts.");
  }
}
