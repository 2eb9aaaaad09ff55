package dev.verdigris.cli.setup;

import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.component.SslContexts;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.JoinToken;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Pattern;

/// A Secret with a join token, in the namespace of the pod in which this process runs.
///
/// It is written with server-side apply, for which a Role can be limited to one name. That is a single
/// request, so it needs no client library.
final class KubernetesSecret {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final Pattern NAME = Pattern.compile("[a-z0-9][-.a-z0-9]{0,252}");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final String name;
  private final String url;

  KubernetesSecret(String name, Map<String, String> environment) throws IOException {
    if (!NAME.matcher(name).matches()) {
      throw new CommandFailedException(
          "--kubernetes-secret takes a name of lowercase letters, digits, - and .");
    }
    String host = environment.get("KUBERNETES_SERVICE_HOST");
    if (host == null || !Files.exists(ACCOUNT.resolve("token"))) {
      throw new CommandFailedException(
          "--kubernetes-secret works only in a pod with the token of its service account");
    }
    this.name = name;
    this.url =
        "https://%s:%s/api/v1/namespaces/%s/secrets/%s?fieldManager=verdigris&force=true"
            .formatted(
                host.contains(":") ? "[" + host + "]" : host,
                environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"),
                read("namespace"),
                name);
  }

  /// Fails as [#store] would, and changes nothing.
  void requireWritable() throws IOException, InterruptedException, TlsException {
    apply(url + "&dryRun=All", JoinToken.PREFIX);
  }

  void store(String token) throws IOException, InterruptedException, TlsException {
    apply(url, token);
  }

  private void apply(String target, String token)
      throws IOException, InterruptedException, TlsException {
    String body =
        """
        {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "%s"}, "data": {"token": "%s"}}
        """
            .formatted(
                name, Base64.getEncoder().encodeToString(token.getBytes(StandardCharsets.UTF_8)));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(target))
            .timeout(TIMEOUT)
            .header("Authorization", "Bearer " + read("token"))
            .header("Content-Type", "application/apply-patch+yaml")
            .method("PATCH", HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(SslContexts.create(null, SslContexts.trustOnly(ACCOUNT.resolve("ca.crt"))))
            .build()) {
      HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() / 100 != 2) {
        throw failure(
            "returned "
                + response.statusCode()
                + ": "
                + TerminalText.visible(response.body().strip()));
      }
    } catch (IOException unreachable) {
      throw failure(
          "at "
              + request.uri().getAuthority()
              + " did not respond: "
              + FailureReason.of(unreachable));
    }
  }

  private CommandFailedException failure(String reason) {
    return new CommandFailedException(
        "cannot write the Secret " + name + ", because the Kubernetes API server " + reason);
  }

  private static String read(String file) throws IOException {
    return Files.readString(ACCOUNT.resolve(file)).strip();
  }
}
