package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what users with bearer tokens may do over HTTP.
@Timeout(120)
class AccessTest {
  private static final User ANNA = user("anna", Role.READ);
  private static final User APP = user("app", Role.WRITE);
  private static final User BOSS = user("boss", Role.ADMIN);

  private final Identities identities = new Identities(List.of(ANNA, APP, BOSS));
  private HttpNode node;

  /// Creates a user whose token equals its name.
  private static User user(String name, Role role) {
    return new User(name, role, List.of(), List.of(TokenHash.of(name)), List.of());
  }

  @BeforeEach
  void start() throws IOException {
    node = HttpNode.with(identities);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private HttpRequest.Builder request(String user, String path, String body) {
    return HttpRequest.newBuilder(node.uri(path))
        .header("authorization", "Bearer " + user)
        .header("content-type", "application/json")
        .POST(BodyPublishers.ofString(body));
  }

  private HttpResponse<String> post(String user, String path, String body) {
    return node.send(request(user, path, body));
  }

  private HttpResponse<String> transact(String user, String sql) {
    return post(user, TransactionHandler.PATH, "[\"" + sql + "\"]");
  }

  @Test
  void readRoleCanQueryButNotWrite() {
    assertThat(post("anna", QueryHandler.PATH, "\"SELECT 1\"").statusCode()).isEqualTo(200);
    assertThat(post("anna", TableStatsHandler.PATH, "{\"tables\":[]}").statusCode()).isEqualTo(200);
    assertThat(
            node.send(
                    HttpRequest.newBuilder(node.uri(HealthCheck.PATH))
                        .header("authorization", "Bearer anna"))
                .statusCode())
        .isEqualTo(200);

    HttpResponse<String> rejected = transact("anna", "DELETE FROM tests");
    assertThat(rejected.statusCode()).isEqualTo(403);
    assertThat(rejected.body())
        .isEqualTo("POST /v1/transactions needs the role write, and anna has read");
  }

  @Test
  void writeRoleCanWriteRowsButNotChangeSchema() {
    String create = "CREATE TABLE mine(x)";
    assertThat(transact("app", "INSERT INTO tests(id) VALUES (1)").statusCode()).isEqualTo(200);

    HttpResponse<String> rejected = transact("app", create);
    assertThat(rejected.statusCode()).isEqualTo(403);
    assertThat(rejected.body())
        .contains("changing the schema needs the role admin, and app has write");
    assertThat(transact("boss", create).statusCode()).isEqualTo(200);
    assertThat(post("app", MigrationHandler.PATH, "[\"\"]").statusCode()).isEqualTo(403);
    assertThat(post("boss", MigrationHandler.PATH, "[\"\"]").statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "unknown", "ANNA"})
  void rejectsMissingOrUnknownToken(String token) {
    assertThat(post(token, QueryHandler.PATH, "\"SELECT 1\"").statusCode()).isEqualTo(401);
  }

  @Test
  void changedUsersApplyFromNextRequest() {
    identities.replaceUsers(List.of(user("anna", Role.WRITE), BOSS));

    assertThat(transact("anna", "DELETE FROM tests").statusCode()).isEqualTo(200);
    assertThat(transact("app", "DELETE FROM tests").statusCode()).isEqualTo(401);
  }

  @Test
  void removingUserClosesOnlyThatUsersStreams() {
    try (var anna = new StreamClient(node, subscribeRequest("anna"));
        var app = new StreamClient(node, subscribeRequest("app"))) {
      anna.next(2);
      app.next(2);
      identities.replaceUsers(List.of(APP, BOSS));

      assertThatThrownBy(() -> anna.next(1)).isInstanceOf(UncheckedIOException.class);
      transact("boss", "INSERT INTO tests(id) VALUES (1)");
      assertThat(app.next(1)).singleElement().asString().contains("\"insert\"");
    }
  }

  @Test
  void addingTheFirstTokenClosesAnonymousStreams() {
    identities.replaceUsers(List.of());
    try (var anonymous = new StreamClient(node, subscribeRequest(""))) {
      anonymous.next(2);
      identities.replaceUsers(List.of(BOSS));

      assertThatThrownBy(() -> anonymous.next(1)).isInstanceOf(UncheckedIOException.class);
    }
  }

  private HttpRequest subscribeRequest(String user) {
    return request(user, SubscriptionHandler.PATH, "\"SELECT id FROM tests\"").build();
  }
}
