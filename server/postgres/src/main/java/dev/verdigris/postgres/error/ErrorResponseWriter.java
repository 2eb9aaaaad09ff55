package dev.verdigris.postgres.error;

import dev.verdigris.postgres.wire.MessageWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Writes ErrorResponse and NoticeResponse messages.
public final class ErrorResponseWriter {
  private ErrorResponseWriter() {}

  public static void error(MessageWriter out, PgException error) throws IOException {
    out.begin('E');
    body(out, error.isFatal() ? "FATAL" : "ERROR", error.sqlState(), error.message());
    field(out, 'H', error.hint());
    field(out, 'W', error.where());
    PgException.Violation violation = error.violation();
    if (violation != null) {
      field(out, 'D', violation.detail());
      field(out, 's', violation.schema());
      field(out, 't', violation.table());
      field(out, 'c', violation.column());
      field(out, 'n', violation.constraint());
    }
    if (error.position() != PgException.NO_POSITION) {
      out.int8('P').string(Integer.toString(error.position()));
    }
    out.int8(0).end();
  }

  public static void notice(MessageWriter out, String severity, String sqlState, String message)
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

  private static void field(MessageWriter out, char code, @Nullable String value) {
    if (value != null) {
      out.int8(code).string(value.replace("\0", "")); // a zero byte would end the field
    }
  }
}
