package dev.verdigris.http;

import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.Response;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;

/// Handles `GET /v1/openapi.json`. The document is written by hand; `OpenApiTest` and `testing/openapi` check it against the server.
final class OpenApiHandler implements Route.Handler {
  static final String PATH = "/v1/openapi.json";

  @Override
  public void handle(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    try (InputStream document =
        Objects.requireNonNull(OpenApiHandler.class.getResourceAsStream("openapi.json"))) {
      exchange.send(Response.json(200, document.readAllBytes()));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
