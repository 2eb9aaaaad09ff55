package dev.verdigris.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.objects;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PublisherLeaseTest {
  private final AtomicLong nanos = new AtomicLong();
  private volatile @Nullable Object stored;
  private HttpServer server;
  private PublisherLease a;
  private PublisherLease b;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/v1/txn", this::compareAndSet);
    server.start();
    var client =
        new ConsulClient(
            "127.0.0.1:" + server.getAddress().getPort(), null, ConsulClient.Scope.NONE);
    a = new PublisherLease(client, "a", nanos::get);
    b = new PublisherLease(client, "b", nanos::get);
  }

  private void compareAndSet(HttpExchange exchange) throws IOException {
    Object operation = objects(Json.parse(exchange.getRequestBody().readAllBytes())).getFirst();
    Map<String, @Nullable Object> node = entries(at(operation, "Node", "Node"));
    boolean isCurrent = number(node, "ModifyIndex") == number(stored, "ModifyIndex");
    if (isCurrent) {
      node.put("ModifyIndex", number(node, "ModifyIndex") + 1);
      stored = node;
    }
    String body =
        isCurrent
            ? JsonTrees.toText(Map.of("Results", List.of(Map.of("Node", node))))
            : "index is stale";
    exchange.sendResponseHeaders(isCurrent ? 200 : 409, 0);
    exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    exchange.close();
  }

  private @Nullable CatalogNode listed() {
    return stored == null ? null : CatalogNode.fromJson(stored);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void firstWriterKeepsTheLeaseWhileItRenewsIt() throws IOException {
    assertThat(a.update(listed()) && b.update(listed())).isTrue();
    assertThat(stored).isNull();
    assertThat(a.tryHold()).isTrue();
    assertThat(b.tryHold()).isFalse();

    for (int round = 0; round < 6; round++) {
      nanos.addAndGet(PublisherLease.RENEWAL.toNanos());
      assertThat(b.update(listed())).isFalse();
      assertThat(a.update(listed())).isTrue();
    }
  }

  @Test
  void frozenHolderIsReplacedAndDoesNotContinueItsRound() throws IOException {
    assertThat(a.update(listed()) && a.tryHold()).isTrue();
    assertThat(b.update(listed())).isFalse();

    nanos.addAndGet(PublisherLease.EXPIRY.toNanos());

    assertThat(b.update(listed())).isTrue();
    assertThat(a.tryHold()).isFalse();
    assertThat(a.update(listed())).isFalse();
  }
}
