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
class KeptConnectionTest {
  private static void transact(ByteNode node, int number) {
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

  private static <T> T on(boolean isVirtual, Callable<T> work) throws Exception {
    var task = new FutureTask<>(work);
    (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(task);
    return task.get();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneConnectionCarriesWhatFollowsEachOther(boolean isVirtual) throws Exception {
    try (ByteNode node = ByteNode.obliging()) {
      on(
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
  void aConnectionThatHasGoneWhileIdleIsNoticedBeforeItIsUsed(boolean isVirtual, int answers)
      throws Exception {
    var closed = new Semaphore(0);
    try (var node =
        new ByteNode(
            client -> {
              for (int i = 0; i < answers; i++) {
                client.hears();
                client.says(ByteNode.ANSWER);
              }
              client.socket.close();
              closed.release();
            })) {
      on(
          isVirtual,
          () -> {
            for (int i = 1; i <= 30; i++) {
              transact(node, i - 1);
              if (i % answers == 0) {
                closed.acquire();
              }
            }
            return null;
          });
      assertThat(node.requests).isEqualTo(numbers(30));
      assertThat(node.connections()).isEqualTo(30 / answers);
    }
  }

  /// Covers servers that close the connection without sending `Connection: close`.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFarewellBehindTheFirstAnswerIsWaitedFor(boolean isSteady) throws IOException {
    try (ByteNode node = ByteNode.obliging()) {
      var connection = new Connection(Endpoint.of(node.uri(), isSteady));
      connection.open(0);
      connection.post(new Request("/", null, new byte[0], 0, false)).body().readAllBytes();
      long begun = System.nanoTime();
      assertThat(connection.isUsable()).isTrue();
      assertThat(System.nanoTime() - begun).isGreaterThanOrEqualTo(1_000_000);
      connection.close();
    }
  }

  @Test
  void aTransactionWhoseAnswerIsLostIsNotSentAgain() throws IOException {
    try (var node = new ByteNode(ByteNode.Line::hears)) {
      assertThatThrownBy(() -> transact(node, 0))
          .isInstanceOf(ClientException.class)
          .hasMessageStartingWith("cannot communicate with " + node.uri())
          .satisfies(e -> assertThat(((ClientException) e).status()).isZero());
      assertThat(node.requests).isEqualTo(numbers(1));
    }
  }

  @Test
  void aConnectionThatSpeaksUnaskedIsGivenUp() throws IOException {
    try (var node =
        new ByteNode(
            client -> {
              while (client.hears()) {
                client.says(ByteNode.ANSWER + ByteNode.ANSWER);
              }
            })) {
      transact(node, 0);
      transact(node, 1);
      assertThat(node.connections()).isEqualTo(2);
    }
  }

  @Test
  void aServerThatSaysItWillCloseIsBelieved() throws IOException {
    try (var node =
        new ByteNode(
            client -> {
              while (client.hears()) {
                client.says(ByteNode.ANSWER.replace("\r\n\r\n", "\r\nConnection: Close\r\n\r\n"));
              }
            })) {
      transact(node, 0);
      transact(node, 1);
      assertThat(node.connections()).isEqualTo(2);
    }
  }

  /// As with sockets that have no channel, cleanup code can still send requests after an interrupt.
  @Test
  void aPlatformThreadThatIsInterruptedStillWrites() throws Exception {
    try (ByteNode node = ByteNode.obliging()) {
      boolean isStillInterrupted =
          on(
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
  void anInterruptionDoesNotLoseTheAnswerThatAPlatformThreadWaitsFor() throws Exception {
    var heard = new CountDownLatch(1);
    var interrupted = new CountDownLatch(1);
    try (var node =
        new ByteNode(
            client -> {
              client.hears();
              heard.countDown();
              interrupted.await();
              client.says(ByteNode.ANSWER);
            })) {
      var done = new CompletableFuture<Boolean>();
      Thread writer =
          Thread.ofPlatform()
              .start(
                  () -> {
                    transact(node, 0);
                    done.complete(Thread.interrupted());
                  });
      heard.await();
      writer.interrupt();
      interrupted.countDown();
      assertThat(done.get()).isTrue();
    }
  }

  @Test
  void manyThreadsShareWhatIsThere() throws Exception {
    try (ByteNode node = ByteNode.obliging()) {
      var threads = new ArrayList<Thread>();
      for (int i = 0; i < 16; i++) {
        Thread.Builder kind = i % 2 == 0 ? Thread.ofVirtual() : Thread.ofPlatform();
        threads.add(
            kind.start(
                () -> {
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
