package dev.verdigris.agent;

import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.TokenHash;
import dev.verdigris.admin.AdminRequest;
import dev.verdigris.agent.users.UserRequest;
import dev.verdigris.client.AdminClient;
import dev.verdigris.config.ConfigSource;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node for tests of access control. Each user's token and password equal their name.
final class AccessNode implements AutoCloseable {
  final Agent agent;
  private final Path directory;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /// @param settings further lines of the configuration
  AccessNode(Path directory, String settings) throws Exception {
    this.directory = Files.createDirectories(directory);
    writeConfig(settings);
    agent = Agent.start(new ConfigSource(directory.resolve("c.toml"), Map.of(), List.of()).read());
  }

  void writeConfig(String settings) throws IOException {
    Files.writeString(
        directory.resolve("c.toml"),
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:0'
        api.pg.addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        admin.uds_path = '%1$s/admin.sock'
        """
                .formatted(directory)
            + settings);
  }

  List<@Nullable Object> admin(AdminRequest request) {
    try (AdminClient client = AdminClient.connect(directory.resolve("admin.sock"))) {
      return request.send(client);
    }
  }

  void addUser(
      String name, String role, @Nullable List<String> read, @Nullable List<String> write) {
    String password = PasswordHash.of(name, new byte[PasswordHash.SALT_BYTES], 1).text();
    String token = TokenHash.of(name).text();
    admin(
        new UserRequest.Add(
            name,
            new UserRequest.Changes(role, null, read, write, false, token, password, null, null)));
  }

  void setGrants(String name, List<String> read, List<String> write) {
    admin(
        new UserRequest.Set(
            name, new UserRequest.Changes(null, null, read, write, false, null, null, null, null)));
  }

  URI uri(String scheme) {
    return URI.create(scheme + "://127.0.0.1:" + agent.apiAddresses().getFirst().getPort());
  }

  /// Sends a request. The caller closes the body.
  ///
  /// @param token empty for none
  /// @param headers names and values
  HttpResponse<InputStream> send(
      String method, String path, String token, String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri("http").resolve(path))
            .method(method, HttpRequest.BodyPublishers.ofString(body, StandardCharsets.UTF_8))
            .header("content-type", "application/json");
    if (!token.isEmpty()) {
      request.header("authorization", "Bearer " + token);
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
  }

  int status(String method, String path, String token, String body, String... headers)
      throws IOException, InterruptedException {
    HttpResponse<InputStream> response = send(method, path, token, body, headers);
    response.body().close();
    return response.statusCode();
  }

  int queryStatus(String token) throws IOException, InterruptedException {
    return status("POST", "/v1/queries", token, "\"SELECT 1\"");
  }

  Connection logIn(String user, String password) throws SQLException {
    int port = agent.postgresAddresses().getFirst().getPort();
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + port + "/verdigris?sslmode=disable&prepareThreshold=1",
        user,
        password);
  }

  @Override
  public void close() {
    http.shutdownNow();
    agent.close();
  }
}
