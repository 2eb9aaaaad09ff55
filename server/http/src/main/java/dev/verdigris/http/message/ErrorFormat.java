package dev.verdigris.http.message;

import io.netty.handler.codec.http.HttpHeaders;

/// The format of errors in responses.
public enum ErrorFormat {
  /// Corrosion's format, for clients that were written for Corrosion.
  CORROSION,
  /// SQLite's message without decoration.
  PLAIN,
  /// An [ApiError], with the status that fits its code.
  STRUCTURED;

  /// Selects a format by its name. A Verdigris extension.
  static final String HEADER = "verdigris-errors";

  private static final String STRUCTURED_VALUE = "structured";

  static ErrorFormat of(HttpHeaders request, QueryString query) {
    String header = request.get(HEADER);
    if (STRUCTURED_VALUE.equalsIgnoreCase(header)
        || STRUCTURED_VALUE.equals(query.valueIfWellFormed("errors"))) {
      return STRUCTURED;
    }
    return "plain".equalsIgnoreCase(header) ? PLAIN : CORROSION;
  }
}
