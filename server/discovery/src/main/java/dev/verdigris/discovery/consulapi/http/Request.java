package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.discovery.definition.GoDuration;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// The path, parameters and body of a request.
///
/// Reading a parameter removes it. A parameter that remains after the handler has returned rejects
/// the request, so none can be ignored by accident. Only the event loop may read parameters.
public final class Request {
  private static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);

  /// Up to this fraction is added to a wait, so that clients do not all return at the same time.
  private static final int WAIT_JITTER_DIVISOR = 16;

  private static final byte[] NO_BODY = {};

  private record Parameter(String name, String value) {}

  private final String path;
  private final String cacheKey;
  private final List<Parameter> unread = new ArrayList<>();
  private String argument = "";
  private byte[] body = NO_BODY;

  /// @param target the request target, with one character for each byte
  Request(String target) {
    int question = target.indexOf('?');
    String rawPath = question < 0 ? target : target.substring(0, question);
    path = decode(rawPath);
    var key = new StringBuilder(target.length()).append(rawPath).append('?');
    for (String pair :
        question < 0 ? new String[0] : target.substring(question + 1).split("&", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      String spaced = pair.replace('+', ' ');
      int equals = spaced.indexOf('=');
      String name = decode(equals < 0 ? spaced : spaced.substring(0, equals));
      unread.add(new Parameter(name, equals < 0 ? "" : decode(spaced.substring(equals + 1))));
      if (!name.equals("index") && !name.equals("wait") && !name.equals("token")) {
        key.append(pair).append('&');
      }
    }
    cacheKey = key.toString();
  }

  private static String decode(String encoded) {
    int plain = 0;
    while (plain < encoded.length()
        && encoded.charAt(plain) != '%'
        && encoded.charAt(plain) < 128) {
      plain++;
    }
    if (plain == encoded.length()) {
      return encoded;
    }
    try {
      var bytes = ByteBuffer.allocate(encoded.length());
      for (int i = 0; i < encoded.length(); ) {
        boolean isEscape = encoded.charAt(i) == '%';
        bytes.put(
            (byte) (isEscape ? HexFormat.fromHexDigits(encoded, i + 1, i + 3) : encoded.charAt(i)));
        i += isEscape ? 3 : 1;
      }
      return StandardCharsets.UTF_8.newDecoder().decode(bytes.flip()).toString();
    } catch (CharacterCodingException | IllegalArgumentException | IndexOutOfBoundsException _) {
      throw ApiException.badRequest("the URL is not valid percent-encoded UTF-8: " + encoded);
    }
  }

  /// Returns the decoded path after the route's prefix, which may be empty.
  public String argument() {
    return argument;
  }

  /// Returns [#argument], which must not be empty.
  public String argument(String what) {
    if (argument.isEmpty()) {
      throw ApiException.badRequest("the path must end with " + what);
    }
    return argument;
  }

  public byte[] body() {
    return body;
  }

  /// Returns the values of a parameter that may be repeated.
  public List<String> values(String name) {
    List<String> values = null;
    for (int i = unread.size() - 1; i >= 0; i--) {
      if (unread.get(i).name().equals(name)) {
        values = values == null ? new ArrayList<>() : values;
        values.addFirst(unread.remove(i).value());
      }
    }
    return values == null ? List.of() : values;
  }

  /// Returns the value of a parameter, or null if it is absent.
  public @Nullable String value(String name) {
    List<String> values = values(name);
    if (values.size() > 1 && values.stream().distinct().count() > 1) {
      throw ApiException.badRequest("the parameter " + name + " has several values; send only one");
    }
    return values.isEmpty() ? null : values.getFirst();
  }

  /// Returns the value of a parameter, or the empty string if it is absent.
  public String text(String name) {
    String value = value(name);
    return value == null ? "" : value;
  }

  /// Returns whether a parameter is present without a value, or with a true one.
  public boolean flag(String name) {
    String value = value(name);
    return value != null && parseFlag(name, value);
  }

  public static boolean parseFlag(String name, String value) {
    return switch (value) {
      case "", "1", "t", "T", "true", "True", "TRUE" -> true;
      case "0", "f", "F", "false", "False", "FALSE" -> false;
      default -> throw invalid(name, "true or false", value);
    };
  }

  /// Returns an unsigned 64-bit integer, which is 0 if the parameter is absent.
  public long unsigned(String name) {
    String value = text(name);
    try {
      return value.isEmpty() ? 0 : Long.parseUnsignedLong(value);
    } catch (NumberFormatException _) {
      throw invalid(name, "an unsigned 64-bit integer", value);
    }
  }

  /// Returns how long a blocking query may wait.
  public Duration timeout() {
    String value = text("wait");
    Duration wait = value.isEmpty() ? WAIT_DEFAULT : GoDuration.parse(value);
    if (wait == null) {
      throw invalid("wait", "a duration with a unit, such as 30s", value);
    }
    long nanos = Math.min((wait.isZero() ? WAIT_DEFAULT : wait).toNanos(), WAIT_MAX.toNanos());
    return Duration.ofNanos(
        nanos + ThreadLocalRandom.current().nextLong(nanos / WAIT_JITTER_DIVISOR + 1));
  }

  public static ApiException invalid(String name, String expected, String value) {
    return ApiException.badRequest(
        "the parameter " + name + " must be " + expected + ", not \"" + value + "\"");
  }

  String path() {
    return path;
  }

  /// Returns a key that is equal for requests that select the same data.
  String cacheKey() {
    return cacheKey;
  }

  void setArgument(String newArgument) {
    argument = newArgument;
  }

  void setBody(byte[] newBody) {
    body = newBody;
  }

  /// Rejects the parameters that the handler has not read, unless they ask for the default.
  void rejectUnread() {
    for (Parameter each : unread) {
      String feature = "the parameter " + each.name();
      String reason =
          switch (each.name()) {
            case "cas", "acquire", "release", "consistent" ->
                throw ApiException.needsConsensus(feature);
            case "ns", "partition" ->
                each.value().isEmpty() || each.value().equals("default")
                    ? null
                    : ": there are no namespaces or partitions";
            case "peer", "sameness-group" ->
                each.value().isEmpty() ? null : ": there is no cluster peering; use dc";
            case "merge-central-config" -> ": there is no service mesh";
            default -> " by " + path + "; correct or remove it";
          };
      if (reason != null) {
        throw ApiException.badRequest(feature + " is not supported" + reason);
      }
    }
  }
}
