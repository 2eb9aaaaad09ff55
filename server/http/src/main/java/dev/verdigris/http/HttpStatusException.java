package dev.verdigris.http;

/// The request is not carried out; says how it is answered. Nothing was changed.
final class HttpStatusException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Response answer;

  HttpStatusException(Response answer) {
    super("HTTP " + answer.status(), null, false, false); // an outcome: its place is of no use
    this.answer = answer;
  }

  static HttpStatusException text(int status, String text) {
    return new HttpStatusException(Response.text(status, text));
  }

  Response answer() {
    return answer;
  }
}
