package dev.verdigris.http.message;

import dev.verdigris.store.Deadline;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses the query string of a request target. Unknown parameters are ignored.
public final class QueryString {
  /// Longer timeouts are treated as no timeout, because a [Deadline] overflows at about 300 years.
  private static final long SECONDS_MAX = Duration.ofDays(36_500).toSeconds();

  private static final BigInteger LONG_MAX = BigInteger.valueOf(Long.MAX_VALUE);

  private static final String ERROR_PREFIX = "Failed to deserialize query string: ";

  private final String target;
  private @Nullable Map<String, List<String>> parameters;

  public QueryString(String target) {
    this.target = target;
  }

  /// Returns the deadline that the `timeout` parameter specifies, in whole seconds from now. 0
  /// means no deadline.
  ///
  /// @param defaultTimeout used if `timeout` is absent; zero for no deadline
  /// @throws HttpStatusException with 400 if the parameter is not a number or is repeated
  public Deadline deadline(Duration defaultTimeout) {
    Long seconds = unsignedLong("timeout");
    if (seconds == null) {
      return defaultTimeout.isZero() ? Deadline.NONE : Deadline.after(defaultTimeout);
    }
    return seconds == 0 || seconds > SECONDS_MAX
        ? Deadline.NONE
        : Deadline.after(Duration.ofSeconds(seconds));
  }

  /// Parses an unsigned 64-bit integer. Values above `Long.MAX_VALUE` are clamped to it.
  ///
  /// @return null if the parameter is absent
  /// @throws HttpStatusException with 400 if the parameter is not a number or is repeated
  public @Nullable Long unsignedLong(String name) {
    String text = value(name);
    if (text == null) {
      return null;
    }
    if (text.isEmpty() || text.length() > 20 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw HttpStatusException.malformed(
          400,
          ERROR_PREFIX + name + ": invalid digit found in string",
          name + " must be a non-negative integer, but is \"" + text + "\"");
    }
    var number = new BigInteger(text);
    if (number.bitLength() > Long.SIZE) {
      throw invalid(name + ": number too large to fit in target type");
    }
    return number.min(LONG_MAX).longValue();
  }

  /// Parses a floating-point number, which may be negative.
  ///
  /// @return null if the parameter is absent
  /// @throws HttpStatusException with 400 if the parameter is not a number or is repeated
  public @Nullable Double number(String name) {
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

  /// Parses a boolean, which defaults to false.
  ///
  /// @throws HttpStatusException with 400 if the parameter is neither `true` nor `false`, or is
  ///     repeated
  public boolean flag(String name) {
    String text = value(name);
    if (text != null && !text.equals("true") && !text.equals("false")) {
      throw invalid(name + ": provided string was not `true` or `false`");
    }
    return "true".equals(text);
  }

  /// Returns whether a parameter has the value `enabled`, rather than `disabled` or none.
  ///
  /// @throws HttpStatusException with 400 if it has another value, or is repeated
  public boolean choice(String name, String disabled, String enabled) {
    String text = value(name);
    if (text != null && !text.equals(disabled) && !text.equals(enabled)) {
      throw invalid(name + ": expected `" + disabled + "` or `" + enabled + "`");
    }
    return enabled.equals(text);
  }

  /// Like [#value], but returns null instead of rejecting the request.
  @Nullable String valueIfWellFormed(String name) {
    try {
      return value(name);
    } catch (HttpStatusException _) {
      return null;
    }
  }

  /// @return null if the parameter is absent
  /// @throws HttpStatusException with 400 if the parameter is repeated
  public @Nullable String value(String name) {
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
      if (parameters == null) {
        // A semicolon is not a separator, because it occurs in SQL.
        parameters =
            QueryStringDecoder.builder().semicolonIsNormalChar(true).build(target).parameters();
      }
      return parameters.getOrDefault(name, List.of());
    } catch (IllegalArgumentException malformed) {
      throw invalid(String.valueOf(malformed.getMessage()));
    }
  }

  public static HttpStatusException invalid(String message) {
    return HttpStatusException.text(400, ERROR_PREFIX + message);
  }
}
