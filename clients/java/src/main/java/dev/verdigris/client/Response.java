package dev.verdigris.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An HTTP response whose body has not been read yet.
///
/// @param headers the unparsed header lines
record Response(int status, List<String> headers, Body body) {
  /// Returns the value of a header, or null if it is absent.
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
