package dev.verdigris.traces;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TracesTest {
  private static final int WRITES = 400;
  private static final ActorId OTHER = new ActorId(3, 4);

  /// Matches a span's trace ID and name in the OTLP protobuf encoding.
  private static final Pattern SPAN =
      Pattern.compile(
          "\n\\x10(.{16})\\x12\\x08.{8}" + "(?:\"\\x08.{8})?\\*.(POST /v1/transactions|merge)",
          Pattern.DOTALL);

  private final Map<String, Set<String>> tracesByName = new ConcurrentHashMap<>();
  private final Set<String> received = ConcurrentHashMap.newKeySet();
  private HttpServer collector;

  @BeforeEach
  void startCollectorAndSampleHalf() throws IOException {
    System.setProperty("otel.traces.sampler", "parentbased_traceidratio");
    System.setProperty("otel.traces.sampler.arg", "0.5");
    collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext("/v1/traces", this::collect);
    collector.start();
  }

  @AfterEach
  void stop() {
    collector.stop(0);
    System.clearProperty("otel.traces.sampler");
    System.clearProperty("otel.traces.sampler.arg");
  }

  private void collect(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1);
    received.add(body);
    SPAN.matcher(body)
        .results()
        .forEach(span ->
            tracesByName
                .computeIfAbsent(span.group(2), _ -> new ConcurrentSkipListSet<>())
                .add(span.group(1)));
    exchange.sendResponseHeaders(200, -1);
    exchange.close();
  }

  /// Closing waits only briefly for the export, which then continues in the background.
  private static ConditionFactory awaitExport() {
    return await().atMost(Duration.ofMinutes(1));
  }

  private Set<String> tracesOf(String name) {
    return Set.copyOf(tracesByName.getOrDefault(name, Set.of()));
  }

  private URI address() {
    return URI.create("http://127.0.0.1:" + collector.getAddress().getPort());
  }

  @Test
  void spansCarryActorIdAsServiceInstance() {
    try (var traces = new Traces(address(), OTHER, "1")) {
      for (int version = 1; version <= WRITES; version++) {
        traces.recordMerge(new ActorId(1, 2), new DbVersion(version), Duration.ZERO, 1_000);
      }
    }
    awaitExport().until(() -> !received.isEmpty());
    assertThat(received)
        .allSatisfy(
            body -> assertThat(body).containsPattern("(?s)service.instance.id.{4}" + OTHER));
  }

  @ParameterizedTest
  @CsvSource({
    "http://10.0.0.9:4317,      '',         http://10.0.0.9:4318",
    "https://collector:4317/,   /v1/traces, https://collector:4318/v1/traces",
    "http://[::1]:4317,         '',         http://[::1]:4318",
    "http://collector:4318/own, /v1/traces, http://collector:4318/own",
    "http://collector:43170,    '',         http://collector:43170",
  })
  void mapsGrpcPortToHttpPort(String given, String path, String used) {
    assertThat(Traces.overHttp(given, path)).isEqualTo(used);
  }

  @Test
  void invalidSettingIsReportedWithTheSection() {
    System.setProperty("otel.traces.sampler", "unknown");
    assertThatThrownBy(() -> new Traces(address(), OTHER, "1"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("telemetry.open-telemetry: ")
        .hasMessageContaining("unknown");
  }

  @ParameterizedTest
  @CsvSource({
    "00-41414141414141414141414141414141-b7ad6b7169203331-01, true",
    "00-41414141414141414141414141414141-xyz-01, false"
  })
  void commitJoinsTheClientTraceOnlyIfTheHeaderIsValid(String traceparent, boolean joins) {
    System.setProperty("otel.traces.sampler.arg", "1");
    try (var traces = new Traces(address(), OTHER, "1")) {
      traces.recordCommit(new DbVersion(1), traceparent, 1_000);
    }
    awaitExport().until(() -> !tracesOf("POST /v1/transactions").isEmpty());
    assertThat(tracesOf("POST /v1/transactions"))
        .singleElement()
        .matches(id -> id.equals("A".repeat(16)) == joins);
  }

  @Test
  void oldVersionsProduceNoMergeSpans() {
    try (var traces = new Traces(address(), OTHER, "1")) {
      for (int version = 1; version <= WRITES; version++) {
        traces.recordMerge(new ActorId(1, 2), new DbVersion(version), Duration.ofDays(1), 1_000);
      }
    }
    assertThat(received).isEmpty();
  }

  @Test
  void nodesSampleTheSameTraces() {
    var writer = new ActorId(1, 2);
    try (var origin = new Traces(address(), writer, "1");
        var replica = new Traces(address(), OTHER, "1")) {
      for (int version = 1; version <= WRITES; version++) {
        origin.recordCommit(new DbVersion(version), null, 1_000);
        replica.recordMerge(writer, new DbVersion(version), Duration.ofMillis(5), 1_000);
      }
    }
    awaitExport()
        .untilAsserted(() ->
            assertThat(tracesOf("POST /v1/transactions"))
                .hasSizeBetween(WRITES / 4, WRITES * 3 / 4)
                .isEqualTo(tracesOf("merge")));
  }
}
