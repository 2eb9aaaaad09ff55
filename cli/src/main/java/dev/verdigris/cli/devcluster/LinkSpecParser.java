package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.Link;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the properties of a link between two nodes: a latency such as `50ms`, a loss rate such as
/// `1%`, or both.
public final class LinkSpecParser {
  /// With a higher latency, connection attempts between nodes time out.
  private static final Duration DELAY_MAX = Duration.ofMillis(500);

  private static final Pattern DELAY = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s)");
  private static final Pattern LOSS = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)%");

  private LinkSpecParser() {}

  /// @param words the properties, separated by spaces, in any order
  /// @param defaults supplies the properties that `words` omits
  /// @return the link, or null if the syntax is invalid
  /// @throws IllegalArgumentException if a value is out of range
  static @Nullable Link parse(String words, Link defaults) {
    Duration delay = null;
    Double loss = null;
    for (String word : words.split(" +")) {
      if (delay == null && DELAY.matcher(word).matches()) {
        delay = delay(word);
      } else if (loss == null && LOSS.matcher(word).matches()) {
        loss = loss(word);
      } else {
        return null;
      }
    }
    return new Link(
        delay == null ? defaults.delay() : delay, loss == null ? defaults.loss() : loss);
  }

  /// Parses a one-way latency, such as `50ms` or `0.2s`.
  ///
  /// @throws IllegalArgumentException if `word` is invalid or exceeds the limit
  public static Duration delay(String word) {
    Matcher parts = DELAY.matcher(word);
    if (!parts.matches()) {
      throw new IllegalArgumentException("'" + word + "' is not a latency such as 50ms or 0.2s");
    }
    BigDecimal number = new BigDecimal(parts.group(1));
    Duration delay =
        Duration.ofNanos(number.scaleByPowerOfTen(parts.group(2).equals("s") ? 9 : 6).longValue());
    if (delay.compareTo(DELAY_MAX) > 0) {
      throw new IllegalArgumentException(
          "a latency of " + word + " exceeds the limit of " + DELAY_MAX.toMillis() + "ms one way");
    }
    return delay;
  }

  /// Parses a packet loss rate, such as `1%`, and returns it as a fraction.
  ///
  /// @throws IllegalArgumentException if `word` is invalid or not less than 100%
  public static double loss(String word) {
    Matcher number = LOSS.matcher(word);
    if (!number.matches()) {
      throw new IllegalArgumentException("'" + word + "' is not a loss rate such as 1%");
    }
    double loss = new BigDecimal(number.group(1)).scaleByPowerOfTen(-2).doubleValue();
    if (loss >= 1) {
      throw new IllegalArgumentException(
          "a loss of " + word + " is too high; it must be less than 100%");
    }
    return loss;
  }
}
