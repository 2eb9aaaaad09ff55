package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class IdleConnectionsTest {
  private final IdleConnections idle = new IdleConnections(2, Duration.ofNanos(10));
  private RawHttpServer node;

  @BeforeEach
  void listen() throws IOException {
    node = RawHttpServer.alwaysSucceeding();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private Connection connect(boolean isUninterruptible) throws IOException {
    var connection = new Connection(Endpoint.of(node.uri(), isUninterruptible));
    connection.open(0);
    return connection;
  }

  @Test
  void reusesNewestConnectionAndEvictsOldest() throws IOException {
    Connection first = connect(true);
    Connection second = connect(true);
    Connection third = connect(true);
    idle.release(first, 0);
    idle.release(second, 0);
    idle.release(third, 0);
    assertThat(first.isUsable()).as("evicted because the pool holds at most two").isFalse();
    assertThat(idle.take(first.endpoint(), 0)).isSameAs(third);
    assertThat(idle.take(first.endpoint(), 0)).isSameAs(second);
    assertThat(idle.take(first.endpoint(), 0)).isNull();
    second.close();
    third.close();
  }

  @Test
  void closesExpiredConnectionsWhenPoolIsUsed() throws IOException {
    Connection old = connect(false);
    Connection recent = connect(true);
    idle.release(old, 0);
    idle.release(recent, 11);
    assertThat(old.isUsable()).isFalse();
    assertThat(idle.take(recent.endpoint(), 22)).as("expired").isNull();
    assertThat(recent.isUsable()).isFalse();
  }
}
