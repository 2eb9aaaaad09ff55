package dev.verdigris.http.message;

/// Thrown to reject a request with the given response. The request has changed nothing.
public final class HttpStatusException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Response response;

  public HttpStatusException(Response response) {
    // An expected outcome, so no stack trace is needed.
    super("HTTP " + response.status(), null, false, false);
    this.response = response;
  }

  public static HttpStatusException text(int status, String text) {
    return new HttpStatusException(Response.text(status, text));
  }

  public Response response() {
    return response;
  }
}
