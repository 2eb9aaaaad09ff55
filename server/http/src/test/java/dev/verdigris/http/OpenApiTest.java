package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.http.message.ErrorCode;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Compares the served OpenAPI document with the server's routes and error codes.
class OpenApiTest {
  @Test
  void documentListsExactlyTheRoutesAndErrorCodes() throws IOException {
    var routes = new ArrayList<String>();
    var codes = new ArrayList<String>();
    try (HttpNode node = HttpNode.start();
        JsonParser json =
            new JsonFactory()
                .createParser(
                    ObjectReadContext.empty(),
                    node.send(HttpRequest.newBuilder(node.uri(OpenApiHandler.PATH))).body())) {
      while (json.nextToken() != null) {
        String[] path = json.streamReadContext().pathAsPointer().toString().split("/", -1);
        boolean isString = json.currentToken() == JsonToken.VALUE_STRING;
        if (isString && path.length == 5 && path[4].equals("operationId")) {
          routes.add(path[3].toUpperCase(Locale.ROOT) + " " + path[2].replace("~1", "/"));
        } else if (isString && String.join("/", path).contains("/code/enum/")) {
          codes.add(json.getString());
        }
      }
      var served = new ArrayList<>(node.server.routes());
      // A component of another module adds this route. `testing/openapi` checks it on a whole node.
      served.add("POST /v1/discovery/history");
      assertThat(routes).containsExactlyInAnyOrderElementsOf(served);
    }
    assertThat(codes)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(ErrorCode.values()).map(ErrorCode::text).toList());
  }
}
