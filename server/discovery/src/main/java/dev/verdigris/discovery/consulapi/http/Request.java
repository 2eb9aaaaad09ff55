package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.access.Policy;
import dev.verdigris.discovery.definition.GoDuration;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The path, parameters and body of a request.
///
/// Reading a parameter removes it. As in Consul, one that remains after the handler has returned is
/// ignored. Only the event loop may read parameters.
public final class Request {
  private static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);

  /// Up to this fraction is added to a wait, so that clients do not all return at the same time.
  private static final int WAIT_JITTER_DIVISOR = 16;

  private static final Set<String> TRUE = Set.of("", "1", "t", "T", "true", "True", "TRUE");
  private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "False", "FALSE");
  private static final byte[] NO_BODY = {};

  /// Marks the writes that publish moved hosts in Consul, whose port a node has during a take-over.
  private static final String ONLY_CONSUL = "verdigris-only-consul";

  /// How Lua and other languages print a large number. An unescaped plus sign arrives as a space.
  private static final Pattern SCIENTIFIC =
      Pattern.compile("\\d\\.?\\d{0,20}[eE][+ ]?\\d{1,3}|\\d{1,19}\\.0");

  private record Parameter(String name, String value) {}

  private final String path;
  private final String cacheKey;
  private final String accept;
  private final LongAdder ignored;
  private final List<Parameter> unread = new ArrayList<>();
  private String argument = "";
  private byte[] body = NO_BODY;
  private volatile @Nullable Caller caller;

  /// @param target the request target, with one character for each byte
  /// @param accept the `Accept` header
  /// @param ignored counts what is ignored
  Request(String target, String accept, LongAdder ignored) {
    this.accept = accept;
    this.ignored = ignored;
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
      if (name.equals(ONLY_CONSUL)) {
        throw ApiException.badRequest("this request is for Consul, but this is a Verdigris node");
      }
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

  /// Returns the user with their current permissions, which may change while a blocking query waits.
  /// So call this when the response is rendered. Any thread may.
  public Caller caller() {
    return Objects.requireNonNull(caller);
  }

  void setCaller(Caller authorized) {
    caller = authorized;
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

  /// Returns the first value of a parameter, or null if it is absent.
  public @Nullable String value(String name) {
    List<String> values = values(name);

    return values.isEmpty() ? null : values.getFirst();
  }

  /// Returns the value of a parameter, or the empty string if it is absent.
  public String text(String name) {
    String value = value(name);
    return value == null ? "" : value;
  }

  /// Does the same as [#text], but leaves the parameter unread.
  public String peek(String name) {
    for (Parameter each : unread) {
      if (each.name().equals(name)) {
        return each.value();
      }
    }
    return "";
  }

  /// Returns whether a parameter is present with any value but a false one.
  public boolean flag(String name) {
    String value = value(name);
    return value != null && !FALSE.contains(value);
  }

  /// Returns a boolean parameter, which is true without a value, or null if it is absent.
  public @Nullable Boolean bool(String name) {
    String value = value(name);
    if (value != null && !TRUE.contains(value) && !FALSE.contains(value)) {
      throw invalid(name, "true or false", value);
    }
    return value == null ? null : TRUE.contains(value);
  }

  /// Returns whether the client prefers plain text to JSON.
  public boolean acceptsText() {
    return accept.startsWith("text/plain");
  }

  /// Counts a parameter or field that has no effect. Any thread may call this.
  public void countIgnored() {
    ignored.increment();
  }

  /// Returns the index that the client has seen, which is 0 if there is none.
  public long index() {
    String value = text("index");
    return SCIENTIFIC.matcher(value).matches()
        ? (long) Double.parseDouble(value.replace(' ', '+'))
        : parseUnsigned("index", value);
  }

  /// Sets what the next call of [#index] returns.
  public void replaceIndex(long index) {
    unread.addFirst(new Parameter("index", Long.toUnsignedString(index)));
  }

  /// Returns an unsigned 64-bit integer, which is 0 if the parameter is absent.
  public long unsigned(String name) {
    return parseUnsigned(name, text(name));
  }

  private static long parseUnsigned(String name, String value) {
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
    long nanos = Math.min((wait.isPositive() ? wait : WAIT_DEFAULT).toNanos(), WAIT_MAX.toNanos());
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

  /// Returns a key that is equal for requests that select the same data, and may see the same of it.
  String cacheKey() {
    Policy policy = caller().user().policy();
    if (policy == null) {
      return cacheKey;
    }
    boolean isCatalog = path.startsWith("/v1/health/") || path.startsWith("/v1/catalog/");
    return isCatalog && policy.readsCatalog() ? cacheKey : policy.id() + cacheKey;
  }

  void setArgument(String newArgument) {
    argument = newArgument;
  }

  void setBody(byte[] newBody) {
    body = newBody;
  }

  /// Ignores the parameters that the handler has not read, unless they ask for other data.
  void finishReading() {
    for (Parameter each : unread) {
      String reason =
          switch (each.name()) {
            case "ns", "partition" ->
                each.value().equals("default") ? null : "there are no namespaces or partitions";
            case "peer", "sameness-group" -> "there is no cluster peering; use dc";
            default -> null;
          };
      if (reason != null && !each.value().isEmpty()) {
        throw ApiException.badRequest(
            "the parameter " + each.name() + " is not supported: " + reason);
      }
      countIgnored();
    }
  }
}
