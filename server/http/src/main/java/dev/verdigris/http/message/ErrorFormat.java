package dev.verdigris.http.message;

import io.netty.handler.codec.http.HttpHeaders;

/// The format of SQL error messages in responses.
public enum ErrorFormat {
  /// Corrosion's format, for clients that were written for Corrosion.
  CORROSION,
  /// SQLite's message without decoration.
  PLAIN;

  /// A request selects [#PLAIN] by setting this header to [#PLAIN_VALUE]. A Verdigris extension.
  static final String HEADER = "verdigris-errors";

  static final String PLAIN_VALUE = "plain";

  static ErrorFormat of(HttpHeaders request) {
    return PLAIN_VALUE.equalsIgnoreCase(request.get(HEADER)) ? PLAIN : CORROSION;
  }
}
