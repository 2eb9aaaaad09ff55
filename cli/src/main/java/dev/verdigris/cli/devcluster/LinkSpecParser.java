package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.Link;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How people write what lies between two nodes: `50ms`, `1%`, or both.
public final class LinkSpecParser {
  /// Where answers take longer, nodes give up dialling each other.
  private static final Duration DELAY_MAX = Duration.ofMillis(500);

  private static final Pattern DELAY = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s)");
  private static final Pattern LOSS = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)%");

  private LinkSpecParser() {}

  /// @param words separated by spaces, in any order
  /// @param usual what holds for that of which they say nothing
  /// @return null if they mean nothing
  /// @throws IllegalArgumentException if they mean too much
  static @Nullable Link parse(String words, Link usual) {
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
    return new Link(delay == null ? usual.delay() : delay, loss == null ? usual.loss() : loss);
  }

  /// How late packets arrive, one way: `50ms` or `0.2s`.
  ///
  /// @throws IllegalArgumentException if `word` means something else, or too much
  public static Duration delay(String word) {
    Matcher parts = DELAY.matcher(word);
    if (!parts.matches()) {
      throw new IllegalArgumentException("'" + word + "' is no latency such as 50ms or 0.2s");
    }
    BigDecimal number = new BigDecimal(parts.group(1));
    Duration delay =
        Duration.ofNanos(number.scaleByPowerOfTen(parts.group(2).equals("s") ? 9 : 6).longValue());
    if (delay.compareTo(DELAY_MAX) > 0) {
      throw new IllegalArgumentException(
          "a latency of "
              + word
              + " is too much: it may be "
              + DELAY_MAX.toMillis()
              + "ms, one way");
    }
    return delay;
  }

  /// The share of packets that are lost: `1%`.
  ///
  /// @throws IllegalArgumentException if `word` means something else, or all packets
  public static double loss(String word) {
    Matcher number = LOSS.matcher(word);
    if (!number.matches()) {
      throw new IllegalArgumentException("'" + word + "' is no loss such as 1%");
    }
    double loss = new BigDecimal(number.group(1)).scaleByPowerOfTen(-2).doubleValue();
    if (loss >= 1) {
      throw new IllegalArgumentException(
          "a loss of " + word + " is no link: it must be less" + " than 100%");
    }
    return loss;
  }
}
