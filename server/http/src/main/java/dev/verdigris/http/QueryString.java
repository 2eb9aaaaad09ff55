package dev.verdigris.http;

import dev.verdigris.store.Deadline;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of a request's target after `?`. Unknown parameters are ignored.
final class QueryString {
  /// A timeout longer than this is none: about three centuries would not fit a [Deadline].
  private static final long SECONDS_MAX = Duration.ofDays(36_500).toSeconds();

  private static final BigInteger LONG_MAX = BigInteger.valueOf(Long.MAX_VALUE);

  private final String target;

  QueryString(String target) {
    this.target = target;
  }

  /// The deadline that `timeout` asks for, in whole seconds from now; 0 means none.
  ///
  /// @param otherwise if there is no `timeout`; zero for none
  /// @throws HttpStatusException with 400 if it is not a number, or there are two
  Deadline deadline(Duration otherwise) {
    Long seconds = count("timeout");
    if (seconds == null) {
      return otherwise.isZero() ? Deadline.NONE : Deadline.after(otherwise);
    }
    return seconds == 0 || seconds > SECONDS_MAX
        ? Deadline.NONE
        : Deadline.after(Duration.ofSeconds(seconds));
  }

  /// A number from 0 that fits into 64 bits; one above the largest `long` counts as that.
  ///
  /// @return null if it is not given
  /// @throws HttpStatusException with 400 if it is not a number, or there are two
  @Nullable Long count(String name) {
    String text = value(name);
    if (text == null) {
      return null;
    }
    if (text.isEmpty() || text.length() > 20 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw invalid(name + ": invalid digit found in string");
    }
    var number = new BigInteger(text);
    if (number.bitLength() > Long.SIZE) {
      throw invalid(name + ": number too large to fit in target type");
    }
    return number.min(LONG_MAX).longValue();
  }

  /// A number, also below 0 and with a fraction.
  ///
  /// @return null if it is not given
  /// @throws HttpStatusException with 400 if it is not a number, or there are two
  @Nullable Double number(String name) {
    String text = value(name);
    if (text == null) {
      return null;
    }
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException _) {
      throw invalid(name + ": invalid float literal");
    }
  }

  /// True if the value says so; false also if there is none.
  ///
  /// @throws HttpStatusException with 400 if it is neither `true` nor `false`, or there are two
  boolean flag(String name) {
    String text = value(name);
    if (text != null && !text.equals("true") && !text.equals("false")) {
      throw invalid(name + ": provided string was not `true` or `false`");
    }
    return "true".equals(text);
  }

  private @Nullable String value(String name) {
    if (target.indexOf('?') < 0) {
      return null;
    }
    List<String> values = values(name);
    if (values.size() > 1) {
      throw invalid("duplicate field `" + name + "`");
    }
    return values.isEmpty() ? null : values.getFirst();
  }

  private List<String> values(String name) {
    try {
      var decoder = new QueryStringDecoder(target);
      return decoder.parameters().getOrDefault(name, List.of());
    } catch (IllegalArgumentException malformed) {
      throw invalid(String.valueOf(malformed.getMessage()));
    }
  }

  private static HttpStatusException invalid(String message) {
    return HttpStatusException.text(400, "Failed to deserialize query string: " + message);
  }
}
