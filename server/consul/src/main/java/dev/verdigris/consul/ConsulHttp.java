package dev.verdigris.consul;

import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// A blocking JSON client for the Consul API, of Consul or of a node. Thread-safe.
///
/// Every method throws [ConsulException] for an error status or a filtered result, and another
/// `IOException` if no complete response arrives. Paths are relative to `/v1/`, and URL-encoded.
public final class ConsulHttp {
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
  private static final int READ_TIMEOUT_MILLIS = 60_000;
  private static final int ERROR_BYTES_MAX = 400;
  private static final int NOT_FOUND = 404;
  private static final int FORBIDDEN = 403;
  private static final JsonFactory JSON = new JsonFactory();

  /// Receives the elements of a list.
  public interface ElementSink {
    void accept(@Nullable Object element) throws IOException;
  }

  private interface BodyReader {
    @Nullable Object read(JsonParser in) throws IOException;
  }

  private final String product;
  private final String address;
  private final @Nullable SSLContext tls;
  private final @Nullable String token;

  /// @param product the server's name in messages
  /// @param address `HOST:PORT`
  /// @param tls null for plain HTTP
  public ConsulHttp(
      String product, String address, @Nullable SSLContext tls, @Nullable String token) {
    this.product = product;
    this.address = address;
    this.tls = tls;
    this.token = token;
  }

  /// Encodes a name as a part of a path, or as the value of a parameter.
  public static String encode(String name) {
    return ConsulClient.encoded(name);
  }

  public ConsulHttp withToken(@Nullable String other) {
    return new ConsulHttp(product, address, tls, other);
  }

  public @Nullable Object get(String path) throws IOException {
    return exchange("GET", path, new byte[0], JsonTrees::read);
  }

  /// Does the same as [#get], but returns null for status 404.
  public @Nullable Object find(String path) throws IOException {
    try {
      return get(path);
    } catch (ConsulException rejected) {
      if (rejected.status() == NOT_FOUND) {
        return null;
      }
      throw rejected;
    }
  }

  /// Reads a list of any length, one element at a time. Status 404 counts as an empty list.
  public void forEach(String path, ElementSink sink) throws IOException {
    var isReading = new AtomicBoolean();
    try {
      exchange(
          "GET",
          path,
          new byte[0],
          in -> {
            isReading.set(true);
            while (in.nextToken() != JsonToken.END_ARRAY) {
              sink.accept(JsonTrees.read(in));
            }
            return null;
          });
    } catch (ConsulException rejected) {
      if (rejected.status() != NOT_FOUND || isReading.get()) {
        throw rejected;
      }
    }
  }

  /// @param body bytes, a JSON value, or null for none
  public @Nullable Object send(String method, String path, @Nullable Object body)
      throws IOException {
    byte[] content =
        switch (body) {
          case null -> new byte[0];
          case byte[] bytes -> bytes;
          default -> JsonTrees.toText(body).getBytes(StandardCharsets.UTF_8);
        };
    return exchange(method, path, content, JsonTrees::read);
  }

  public void put(String path, @Nullable Object body) throws IOException {
    send("PUT", path, body);
  }

  private @Nullable Object exchange(String method, String path, byte[] body, BodyReader reader)
      throws IOException {
    String request = method + " /v1/" + path;
    try (InputStream content = open(method, path, body);
        JsonParser in = JSON.createParser(ObjectReadContext.empty(), content)) {
      return in.nextToken() == null && !method.equals("GET") ? null : reader.read(requireValue(in));
    } catch (JacksonException incomplete) { // its message may quote a value
      throw new IOException(
          this + " sent an incomplete or invalid response to " + request, incomplete);
    }
  }

  private JsonParser requireValue(JsonParser in) throws IOException {
    if (in.currentToken() == null) {
      throw new IOException(this + " sent an empty response");
    }
    return in;
  }

  private InputStream open(String method, String path, byte[] body) throws IOException {
    URI url = URI.create((tls == null ? "http://" : "https://") + address + "/v1/" + path);
    var connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    if (tls != null && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tls.getSocketFactory());
    }
    connection.setRequestMethod(method);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
    connection.setReadTimeout(READ_TIMEOUT_MILLIS);
    connection.setRequestProperty("Accept", "application/json");
    if (token != null) {
      connection.setRequestProperty("X-Consul-Token", token);
    }
    int status = respond(connection, body);
    String request = method + " /v1/" + path;
    if (status != ConsulResponse.OK) {
      try (InputStream error = connection.getErrorStream()) {
        String text =
            error == null
                ? ""
                : new String(error.readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8);
        throw new ConsulException(
            status,
            "%s rejected %s with status %d: %s".formatted(this, request, status, text.strip()));
      }
    } else if (connection.getHeaderField(ConsulResponse.FILTERED_HEADER) != null) {
      connection.disconnect();
      throw new ConsulException(
          FORBIDDEN, this + " hides a part of " + request + " from this token");
    }
    return connection.getInputStream();
  }

  /// Sends the request, and returns the status of the response.
  private int respond(HttpURLConnection connection, byte[] body) throws IOException {
    try {
      if (List.of("PUT", "POST").contains(connection.getRequestMethod())) {
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
          out.write(body);
        }
      }
      return connection.getResponseCode();
    } catch (ConnectException _) {
      throw new ConnectException("cannot reach " + this + ": connection refused");
    } catch (IOException failure) {
      throw new IOException("cannot reach " + this + ": " + failure.getMessage(), failure);
    }
  }

  @Override
  public String toString() {
    return product + " at " + address;
  }
}
