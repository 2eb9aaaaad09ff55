package dev.verdigris.consul;

import dev.verdigris.component.HttpUrls;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Connects to Consul over TCP, with or without TLS.
final class TcpTransport implements Transport {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final URI agent;
  private final HttpClient client;

  /// @param address `HOST:PORT`
  /// @param tls the TLS context; null for plain HTTP
  TcpTransport(String address, @Nullable SSLContext tls) {
    agent = URI.create((tls == null ? "http://" : "https://") + address);
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT)
            .proxy(HttpClient.Builder.NO_PROXY);
    client = (tls == null ? builder : builder.sslContext(tls)).build();
  }

  @Override
  public CompletableFuture<ConsulResponse> get(String target, Map<String, String> headers) {
    HttpRequest.Builder request;
    try {
      request = HttpRequest.newBuilder(HttpUrls.connectable(agent).resolve(target));
    } catch (UnknownHostException unknown) {
      return CompletableFuture.failedFuture(unknown);
    }
    headers.forEach(request::header);
    CompletableFuture<HttpResponse<byte[]>> sent =
        client.sendAsync(
            request.build(), BodyHandlers.limiting(BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX));
    CompletableFuture<ConsulResponse> result =
        sent.thenApply(
            response ->
                new ConsulResponse(
                    response.statusCode(),
                    ConsulResponse.index(
                        response.headers().firstValue(ConsulResponse.INDEX_HEADER).orElse(null)),
                    response.headers().firstValue(ConsulResponse.FILTERED_HEADER).isPresent(),
                    response.body()));
    result.whenComplete(
        (_, failure) -> {
          if (failure != null) {
            sent.cancel(true);
          }
        });
    return result;
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
