package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.json.JsonBytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultPrettyPrinter;

/// A complete response. Immutable, so that many connections can send the same one.
public final class Response implements Reply {
  private static final JsonFactory FACTORY = new JsonFactory();
  private static final String JSON = "Content-Type: application/json\r\n";

  private static final String NO_STORE = "Cache-Control: no-store\r\n";

  /// The other headers keep a browser from running a stored value or an echoed name as a page.
  private static final String TEXT =
      "Content-Type: text/plain; charset=utf-8\r\n"
          + "X-Content-Type-Options: nosniff\r\n"
          + "Content-Security-Policy: sandbox\r\n";

  /// Each thread reuses its buffer, unless a response has made it larger than the limit.
  private static final ThreadLocal<JsonBytes> BUFFERS = ThreadLocal.withInitial(JsonBytes::new);

  private static final int REUSED_BYTES_MAX = 64 << 10;

  /// The response to a successful write.
  public static final Response OK = new Response(200, "", new byte[0]);

  private final int status;
  private final String headerLines;
  private final byte[] body;

  /// If not null, the read is repeated once when this completes, and this response is not sent.
  private final @Nullable CompletableFuture<Void> improvement;

  private Response(int status, String headerLines, byte[] body) {
    this(status, headerLines, body, null);
  }

  private Response(
      int status, String headerLines, byte[] body, @Nullable CompletableFuture<Void> improvement) {
    this.improvement = improvement;
    this.status = status;
    this.headerLines = headerLines;
    this.body = body;
  }

  public static <T> Response json(JsonType<T> type, T value) {
    JsonBytes out = BUFFERS.get();
    try {
      type.write(out, value);
      return new Response(200, JSON, out.toByteArray());
    } finally {
      if (out.length() > REUSED_BYTES_MAX) {
        BUFFERS.remove();
      }
      out.clear();
    }
  }

  public static Response json(Consumer<JsonGenerator> content) {
    return new Response(200, JSON, generate(ObjectWriteContext.empty(), content));
  }

  public static Response text(int status, String text) {
    return new Response(status, TEXT, text.getBytes(StandardCharsets.UTF_8));
  }

  /// @param body must not be modified afterwards
  public static Response raw(byte[] body) {
    return new Response(200, TEXT, body);
  }

  private static byte[] generate(ObjectWriteContext context, Consumer<JsonGenerator> content) {
    var bytes = new ByteArrayOutputStream();
    try (JsonGenerator out = FACTORY.createGenerator(context, bytes)) {
      content.accept(out);
    }
    return bytes.toByteArray();
  }

  public Response withStatus(int newStatus) {
    return new Response(newStatus, headerLines, body, improvement);
  }

  /// @param value must not come from a client, because it is not escaped
  public Response withHeader(String name, String value) {
    return new Response(status, headerLines + name + ": " + value + "\r\n", body, improvement);
  }

  /// Returns this response with the headers that say how far a lookup in another region can be
  /// trusted. A certain lookup adds none.
  public Response describing(Lookup lookup) {
    if (lookup.isCertain()) {
      return this;
    }
    String lines =
        headerLines + NO_STORE + (lookup.isPartial() ? "X-Verdigris-Partial: true\r\n" : "");
    return new Response(status, lines, body, lookup.arrival()).withContact(lookup.ageMillis());
  }

  /// Adds Consul's headers for the age of the data, unless [#describing] has.
  public Response withContact(long ageMillis) {
    return headerLines.contains("X-Consul-LastContact")
        ? this
        : withHeader("X-Consul-KnownLeader", Boolean.toString(ageMillis == 0))
            .withHeader("X-Consul-LastContact", Long.toString(ageMillis));
  }

  boolean isStorable() {
    return !headerLines.contains(NO_STORE);
  }

  @Nullable CompletableFuture<Void> improvement() {
    return improvement;
  }

  /// Returns this response with its JSON indented.
  Response pretty() {
    if (!headerLines.startsWith(JSON)) {
      return this;
    }
    var context =
        new ObjectWriteContext.Base() {
          @Override
          public PrettyPrinter getPrettyPrinter() {
            return new DefaultPrettyPrinter();
          }
        };
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), body)) {
      in.nextToken();
      byte[] indented =
          generate(
              context,
              out -> {
                out.copyCurrentStructure(in);
                out.writeRaw('\n');
              });
      return new Response(status, headerLines, indented, improvement);
    }
  }

  int status() {
    return status;
  }

  String headerLines() {
    return headerLines;
  }

  /// Returns the body, which must not be modified.
  public byte[] body() {
    return body;
  }
}
