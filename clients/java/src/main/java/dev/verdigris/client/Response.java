package dev.verdigris.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The head of what a node answers, and its body, which is read later.
///
/// @param headers the lines, as they came
record Response(int status, List<String> headers, Body body) {
  /// The value of a header; null if it is not there.
  @Nullable String header(String name) {
    return header(headers, name);
  }

  static @Nullable String header(List<String> headers, String name) {
    for (String line : headers) {
      if (line.length() > name.length()
          && line.charAt(name.length()) == ':'
          && line.regionMatches(true, 0, name, 0, name.length())) {
        return line.substring(name.length() + 1).strip();
      }
    }
    return null;
  }
}
