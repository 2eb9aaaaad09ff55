package dev.verdigris.http.message;

import org.jspecify.annotations.Nullable;

/// Thrown to end a request with an error. The request has changed nothing, unless the error says
/// that it is [committed][ApiError#committed].
public final class HttpStatusException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Response response;
  private final transient @Nullable ApiError error;

  /// @param response must have an empty or plain text body
  public HttpStatusException(Response response) {
    this(response, null);
  }

  /// @param error replaces `response` for a client that requested structured errors
  public HttpStatusException(Response response, @Nullable ApiError error) {
    // An expected outcome, so no stack trace is needed.
    super("HTTP " + response.status(), null, false, false);
    this.response = response;
    this.error = error;
  }

  public static HttpStatusException text(int status, String text) {
    return new HttpStatusException(Response.text(status, text));
  }

  /// Rejects a malformed request with Corrosion's message, or with a clearer one in a structured
  /// error.
  public static HttpStatusException malformed(int status, String text, String structured) {
    return new HttpStatusException(
        Response.text(status, text), new ApiError(ErrorCode.INVALID_REQUEST, structured));
  }

  /// Creates a rejection whose body is a JSON object in every format.
  public static HttpStatusException json(ErrorCode code, String message) {
    return json(code.status, message, new ApiError(code, message));
  }

  /// @param status the status for clients that did not request structured errors
  /// @param message the message for those clients
  public static HttpStatusException json(int status, String message, ApiError error) {
    byte[] body = new ApiError(error.code(), message).toLine(ErrorFormat.PLAIN);
    return new HttpStatusException(Response.json(status, body), error);
  }

  /// Returns the response for a client that did not request structured errors.
  public Response response() {
    return response;
  }

  public Response response(ErrorFormat format) {
    if (format != ErrorFormat.STRUCTURED || response.status() < 400) {
      return response;
    }
    ApiError structured = error == null ? ApiError.of(response) : error;
    return new Response(
        structured.status(),
        Response.JSON,
        response.allow(),
        structured.toLine(format),
        response.position());
  }
}
