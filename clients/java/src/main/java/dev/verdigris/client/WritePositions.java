package dev.verdigris.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The position tokens of the writes that a [Session]'s requests wait for. It keeps the latest token
/// of each origin, and drops the origin that was written to least recently when there are more than
/// 64.
///
/// This class is thread-safe.
public final class WritePositions {
  /// The number of tokens that a node accepts in one request.
  private static final int ORIGINS_MAX = 64;

  private static final Pattern TOKEN = Pattern.compile("([\\w~-]+)\\.(\\d{1,19})");

  /// The counts are unsigned. Guarded by `this`.
  private final Map<String, Long> latest = new LinkedHashMap<>();

  WritePositions() {}

  /// Adds the tokens that [#toString] returned, in this or another process.
  ///
  /// @throws IllegalArgumentException if a token is malformed, in which case none is added
  public synchronized void add(String tokens) {
    if (tokens.isBlank()) {
      return;
    }
    var parsed = new ArrayList<Map.Entry<String, Long>>();
    for (String token : tokens.split(",", -1)) {
      Matcher parts = TOKEN.matcher(token.strip());
      if (!parts.matches()) {
        throw new IllegalArgumentException(
            "\"" + token + "\" is not a position token of the form ORIGIN.N");
      }
      parsed.add(Map.entry(parts.group(1), Long.parseUnsignedLong(parts.group(2))));
    }
    for (Map.Entry<String, Long> token : parsed) {
      Long known = latest.remove(token.getKey());
      long count = token.getValue();
      latest.put(
          token.getKey(), known != null && Long.compareUnsigned(known, count) > 0 ? known : count);
      if (latest.size() > ORIGINS_MAX) {
        latest.remove(latest.keySet().iterator().next());
      }
    }
  }

  /// Returns whether these positions cover `tokens`, which [#toString] must have returned.
  synchronized boolean includes(String tokens) {
    for (Matcher token = TOKEN.matcher(tokens); token.find(); ) {
      long known = latest.getOrDefault(token.group(1), 0L);
      if (Long.compareUnsigned(known, Long.parseUnsignedLong(token.group(2))) < 0) {
        return false;
      }
    }
    return true;
  }

  /// Stops waiting for earlier writes, for example because their node is gone.
  public synchronized void clear() {
    latest.clear();
  }

  /// Returns the tokens, separated by commas.
  @Override
  public synchronized String toString() {
    return latest.entrySet().stream()
        .map(token -> token.getKey() + "." + Long.toUnsignedString(token.getValue()))
        .collect(Collectors.joining(","));
  }
}
