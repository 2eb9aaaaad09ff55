package dev.verdigris.http;

import io.netty.handler.codec.http.HttpHeaders;

/// How failures of SQL are worded in answers.
enum ErrorText {
  /// As Corrosion does, for programs that were written for it.
  OF_CORROSION,
  /// As SQLite does.
  PLAIN;

  /// A request that has this header with the value [#PLAIN_VALUE] gets [#PLAIN]. Ours.
  static final String HEADER = "verdigris-errors";

  static final String PLAIN_VALUE = "plain";

  static ErrorText of(HttpHeaders request) {
    return PLAIN_VALUE.equalsIgnoreCase(request.get(HEADER)) ? PLAIN : OF_CORROSION;
  }
}
