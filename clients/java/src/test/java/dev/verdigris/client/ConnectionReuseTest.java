package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that connection reuse never sends a transaction twice, and that no transaction fails
/// because an idle connection was closed.
@Timeout(120)
class ConnectionReuseTest {
  private static void transact(RawHttpServer node, int number) {
    new VerdigrisClient(node.uri(), null)
        .transact(List.of(Statement.of(String.valueOf(number))), null);
  }

  private static List<String> numbers(int count) {
    var numbers = new ArrayList<String>();
    for (int i = 0; i < count; i++) {
      numbers.add("[\"" + i + "\"]");
    }
    return numbers;
  }

  private static <T> T runOnThread(boolean isVirtual, Callable<T> work) throws Exception {
    var task = new FutureTask<>(work);
    (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(task);
    return task.get();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sequentialRequestsReuseOneConnection(boolean isVirtual) throws Exception {
    try (RawHttpServer node = RawHttpServer.alwaysSucceeding()) {
      runOnThread(
          isVirtual,
          () -> {
            for (int i = 0; i < 9; i++) {
              transact(node, i); // each call creates a new client
            }
            return null;
          });
      assertThat(node.requests).isEqualTo(numbers(9));
      assertThat(node.connections()).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "false, 3", "true, 1", "true, 3"})
  void detectsClosedIdleConnectionBeforeReuse(boolean isVirtual, int responsesPerConnection)
      throws Exception {
    var closed = new Semaphore(0);
    try (var node =
        new RawHttpServer(client -> {
          for (int i = 0; i < responsesPerConnection; i++) {
            client.readRequest();
            client.send(RawHttpServer.RESPONSE);
          }
          client.socket.close();
          closed.release();
        })) {
      runOnThread(
          isVirtual,
          () -> {
            for (int i = 1; i <= 30; i++) {
              transact(node, i - 1);
              if (i % responsesPerConnection == 0) {
                closed.acquire();
              }
            }
            return null;
          });
      assertThat(node.requests).isEqualTo(numbers(30));
      assertThat(node.connections()).isEqualTo(30 / responsesPerConnection);
    }
  }

  /// Covers servers that close the connection without sending `Connection: close`.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitsBrieflyForCloseAfterFirstResponse(boolean isUninterruptible) throws IOException {
    try (RawHttpServer node = RawHttpServer.alwaysSucceeding()) {
      var connection = new Connection(Endpoint.of(node.uri(), isUninterruptible));
      connection.open(0);
      connection.post(new Request("/", null, new byte[0], 0, false)).body().readAllBytes();
      long startNanos = System.nanoTime();
      assertThat(connection.isUsable()).isTrue();
      assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(1_000_000);
      connection.close();
    }
  }

  @Test
  void doesNotResendTransactionWhenResponseIsLost() throws IOException {
    try (var node = new RawHttpServer(RawHttpServer.ClientConnection::readRequest)) {
      assertThatThrownBy(() -> transact(node, 0))
          .isInstanceOf(ClientException.class)
          .hasMessageStartingWith("cannot communicate with " + node.uri())
          .satisfies(e -> assertThat(((ClientException) e).status()).isZero());
      assertThat(node.requests).isEqualTo(numbers(1));
    }
  }

  @Test
  void discardsConnectionWithUnsolicitedData() throws IOException {
    try (var node =
        new RawHttpServer(client -> {
          while (client.readRequest()) {
            client.send(RawHttpServer.RESPONSE + RawHttpServer.RESPONSE);
          }
        })) {
      transact(node, 0);
      transact(node, 1);
      assertThat(node.connections()).isEqualTo(2);
    }
  }

  @Test
  void honorsConnectionCloseHeader() throws IOException {
    try (var node =
        new RawHttpServer(client -> {
          while (client.readRequest()) {
            client.send(
                RawHttpServer.RESPONSE.replace("\r\n\r\n", "\r\nConnection: Close\r\n\r\n"));
          }
        })) {
      transact(node, 0);
      transact(node, 1);
      assertThat(node.connections()).isEqualTo(2);
    }
  }

  /// As with sockets that have no channel, cleanup code can still send requests after an interrupt.
  @Test
  void interruptedPlatformThreadCanStillSendRequests() throws Exception {
    try (RawHttpServer node = RawHttpServer.alwaysSucceeding()) {
      boolean isStillInterrupted =
          runOnThread(
              false,
              () -> {
                Thread.currentThread().interrupt();
                transact(node, 0);
                transact(node, 1);
                return Thread.interrupted();
              });
      assertThat(isStillInterrupted).isTrue();
      assertThat(node.requests).isEqualTo(numbers(2));
    }
  }

  @Test
  void platformThreadReceivesResponseDespiteInterrupt() throws Exception {
    var received = new CountDownLatch(1);
    var interrupted = new CountDownLatch(1);
    try (var node =
        new RawHttpServer(client -> {
          client.readRequest();
          received.countDown();
          interrupted.await();
          client.send(RawHttpServer.RESPONSE);
        })) {
      var done = new CompletableFuture<Boolean>();
      Thread writer =
          Thread.ofPlatform()
              .start(() -> {
                transact(node, 0);
                done.complete(Thread.interrupted());
              });
      received.await();
      writer.interrupt();
      interrupted.countDown();
      assertThat(done.get()).isTrue();
    }
  }

  @Test
  void concurrentThreadsSharePooledConnections() throws Exception {
    try (RawHttpServer node = RawHttpServer.alwaysSucceeding()) {
      var threads = new ArrayList<Thread>();
      for (int i = 0; i < 16; i++) {
        Thread.Builder kind = i % 2 == 0 ? Thread.ofVirtual() : Thread.ofPlatform();
        threads.add(
            kind.start(() -> {
              for (int j = 0; j < 50; j++) {
                transact(node, j);
              }
            }));
      }
      for (Thread thread : threads) {
        thread.join();
      }
      assertThat(node.requests).hasSize(800);
      assertThat(node.connections()).isLessThanOrEqualTo(16);
    }
  }
}
