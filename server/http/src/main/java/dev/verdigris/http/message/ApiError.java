package dev.verdigris.http.message;

import dev.verdigris.json.JsonBytes;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// An error in the [structured format][ErrorFormat#STRUCTURED].
///
/// @param statement the index of the failed statement in its transaction, if one has failed
/// @param committed whether the transaction is committed on this node; null if that is unknown or
///     the request is not a transaction
/// @param position the token of a committed transaction that has one
public record ApiError(
    int status,
    ErrorCode code,
    String message,
    @Nullable Integer statement,
    @Nullable Boolean committed,
    @Nullable String position) {
  public ApiError(ErrorCode code, String message) {
    this(code.status, code, message, null, null, null);
  }

  /// Derives the error from a rejection whose body is empty or plain text.
  static ApiError of(Response response) {
    int status = response.status();
    ErrorCode code =
        switch (status) {
          case 403 -> ErrorCode.FORBIDDEN;
          case 404 -> ErrorCode.NOT_FOUND;
          case 413 -> ErrorCode.TOO_LARGE;
          case 429 -> ErrorCode.RATE_LIMITED;
          case 503 -> ErrorCode.UNAVAILABLE;
          default -> status < 500 ? ErrorCode.INVALID_REQUEST : ErrorCode.INTERNAL;
        };
    String message =
        response.body().length > 0
            ? new String(response.body(), StandardCharsets.UTF_8)
            : describe(response);
    return new ApiError(status == 422 ? code.status : status, code, message, null, null, null);
  }

  private static String describe(Response response) {
    return switch (response.status()) {
      case 400, 421 -> "this node is not the endpoint in the header " + RequestHead.ENDPOINT_HEADER;

      case 404 -> "there is no such route: /v1/openapi.json lists the routes";
      case 405 -> "the method is not allowed for this route: use " + response.allow();
      default -> HttpResponseStatus.valueOf(response.status()).reasonPhrase();
    };
  }

  public ApiError withCommitted(boolean isCommitted) {
    return new ApiError(status, code, message, statement, isCommitted, position);
  }

  public ApiError withPosition(@Nullable String token) {
    return new ApiError(status, code, message, statement, committed, token);
  }

  /// Returns the error as one line of JSON.
  ///
  /// @param format unless it is structured, the line has only the message
  public byte[] toLine(ErrorFormat format) {
    var json = new JsonBytes().raw("{\"error\":");
    if (format != ErrorFormat.STRUCTURED) {
      return json.string(message).raw("}\n").toByteArray();
    }
    json.raw("{\"code\":").string(code.text()).raw(",\"message\":").string(message);
    if (statement != null) {
      json.raw(",\"statement\":" + statement);
    }
    if (committed != null) {
      json.raw(",\"committed\":" + committed);
    }
    if (position != null) {
      json.raw(",\"position\":").string(position);
    }
    return json.raw("}}\n").toByteArray();
  }
}
