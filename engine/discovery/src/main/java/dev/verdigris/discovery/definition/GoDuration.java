package dev.verdigris.discovery.definition;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses durations as Go writes them, such as `1m30s` or `120000ms`.
public final class GoDuration {
  private static final int CHARS_MAX = 64;
  private static final Pattern PART =
      Pattern.compile("\\G(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|μs|ms|s|m|h)");

  private GoDuration() {}

  /// Returns null if `signed` is malformed or longer than 292 years.
  public static @Nullable Duration parse(String signed) {
    boolean isNegative = signed.startsWith("-");
    String text = isNegative || signed.startsWith("+") ? signed.substring(1) : signed;
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    if (text.isEmpty() || text.length() > CHARS_MAX) {
      return null;
    }
    Matcher part = PART.matcher(text);
    BigDecimal nanos = BigDecimal.ZERO;
    int end = 0;
    while (part.find()) {
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(unitNanos(part.group(2))));
      end = part.end();
    }
    BigInteger whole = nanos.toBigInteger();
    return end == text.length() && whole.bitLength() < Long.SIZE
        ? Duration.ofNanos(isNegative ? -whole.longValue() : whole.longValue())
        : null;
  }

  /// Formats a duration so that [#parse] reads it back.
  public static String format(Duration duration) {
    if (duration.toNanosPart() == 0) {
      return duration.toSeconds() + "s";
    }
    return duration.toNanosPart() % 1_000_000 == 0
        ? duration.toMillis() + "ms"
        : duration.toNanos() + "ns";
  }

  private static BigDecimal unitNanos(String unit) {
    return BigDecimal.valueOf(
        switch (unit) {
          case "h" -> 3_600_000_000_000L;
          case "m" -> 60_000_000_000L;
          case "s" -> 1_000_000_000L;
          case "ms" -> 1_000_000L;
          case "ns" -> 1L;
          default -> 1_000L;
        });
  }
}
