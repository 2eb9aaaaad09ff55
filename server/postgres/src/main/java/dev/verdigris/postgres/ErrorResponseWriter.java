package dev.verdigris.postgres;

import dev.verdigris.postgres.wire.MessageWriter;
import java.io.IOException;

/// Writes ErrorResponse and NoticeResponse messages.
final class ErrorResponseWriter {
  private ErrorResponseWriter() {}

  static void error(MessageWriter out, PgException error) throws IOException {
    out.begin('E');
    body(out, error.isFatal() ? "FATAL" : "ERROR", error.sqlState(), error.message());
    String hint = error.hint();
    if (hint != null) {
      out.int8('H').string(hint);
    }
    String where = error.where();
    if (where != null) {
      out.int8('W').string(where);
    }
    if (error.position() != PgException.NO_POSITION) {
      out.int8('P').string(Integer.toString(error.position()));
    }
    out.int8(0).end();
  }

  static void notice(MessageWriter out, String severity, String sqlState, String message)
      throws IOException {
    out.begin('N');
    body(out, severity, sqlState, message);
    out.int8(0).end();
  }

  private static void body(MessageWriter out, String severity, String sqlState, String message) {
    out.int8('S')
        .string(severity)
        .int8('V')
        .string(severity)
        .int8('C')
        .string(sqlState)
        .int8('M')
        .string(message);
  }
}
