package dev.verdigris.http.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.http.statement.StatementReader;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests when a request gets memory, waits for it, or is rejected.
@Timeout(60)
class RequestMemoryTest {
  private static final int MEMORY = 1 << 20;

  /// The part of the budget that large bodies can use.
  private static final int LARGE = MEMORY / 4 * 3;

  private final RequestMemory memory = memory(Duration.ofMinutes(1));

  private static RequestMemory memory(Duration waitMax) {
    return new RequestMemory(MEMORY, 10 * MEMORY, waitMax);
  }

  @Test
  void rejectsStringThatExceedsBudget() {
    String text = "x".repeat(MEMORY / RequestMemory.BYTES_PER_BYTE_READ);
    try (RequestMemory.Reservation reservation = memory.newReservation(text.length())) {
      assertRejected(413, () -> read(reservation, "[\"x\",[\"" + text + "\"]]"));
    }
    assertThat(memory.reservedBytes()).isZero();
  }

  @Test
  void rejectsOversizedBodyBeforeReadingIt() {
    try (RequestMemory.Reservation reservation = memory.newReservation(10 * MEMORY + 1)) {
      assertRejected(
          413,
          () -> StatementReader.readOne(new RequestBody.Buffered(new byte[0]), reservation, false));
    }
  }

  @Test
  void chargesBlobByDecodedSize() {
    String blob = "255,".repeat(MEMORY / 8) + "0";
    String body = "[\"x\",[[" + blob + "]]]";
    try (RequestMemory.Reservation reservation = memory.newReservation(body.length())) {
      read(reservation, body);
      assertThat(memory.reservedBytes()).isBetween(MEMORY / 8L, MEMORY / 6L);
    }
    assertThat(memory.reservedBytes()).isZero();
  }

  @Test
  void rejectsManySmallValuesThatExceedBudget() {
    String body = "[\"x\",[" + "1,".repeat(MEMORY / RequestMemory.BYTES_PER_VALUE) + "1]]";
    try (RequestMemory.Reservation reservation = memory.newReservation(body.length())) {
      assertRejected(413, () -> read(reservation, body));
    }
  }

  @Test
  void largeBodyWaitsForMemoryWhileSmallBodyProceeds() throws Exception {
    RequestMemory.Reservation first = memory.newReservation(LARGE);
    first.admit();
    RequestMemory.Reservation second = memory.newReservation(LARGE);
    Thread waiting = Thread.ofPlatform().start(second::admit);
    while (waiting.getState() != Thread.State.TIMED_WAITING) {
      assertThat(waiting.isAlive()).isTrue();
      Thread.onSpinWait();
    }
    try (RequestMemory.Reservation small = memory.newReservation(100)) {
      assertThat(small.tryAdmit()).isTrue();
    }
    first.close();
    waiting.join();
    assertThat(memory.reservedBytes()).isEqualTo(LARGE);
    second.close();
    assertThat(memory.reservedBytes()).isZero();
  }

  @Test
  void rejectsWith503AfterWaitTimesOut() {
    RequestMemory shortWait = memory(Duration.ofMillis(1));
    try (RequestMemory.Reservation first = shortWait.newReservation(LARGE);
        RequestMemory.Reservation second = shortWait.newReservation(LARGE)) {
      first.admit();
      assertRejected(503, second::admit);
    }
    assertThat(shortWait.reservedBytes()).isZero();
  }

  /// Two requests that each waited for the other's memory would deadlock.
  @Test
  void requestHoldingMemoryDoesNotWaitForMore() {
    try (RequestMemory.Reservation one = memory.newReservation(-1);
        RequestMemory.Reservation two = memory.newReservation(-1)) {
      one.chargeRetained(LARGE / 2);
      two.chargeRetained(LARGE / 2);
      assertRejected(503, () -> two.chargeRetained(LARGE / 4));
    }
    assertThat(memory.reservedBytes()).isZero();
  }

  @Test
  void reservesMemoryOnlyForLargeResponses() {
    try (RequestMemory.Reservation reservation = memory.newReservation(0)) {
      assertThat(reservation.tryReserveResponse(1_000)).isTrue();
      assertThat(reservation.hasLargeResponse()).isFalse();
      assertThat(reservation.tryReserveResponse(100_000)).isTrue();
      long reserved = memory.reservedBytes();
      // Repeated, as when a transaction is retried.
      assertThat(reservation.tryReserveResponse(100_000)).isTrue();
      assertThat(memory.reservedBytes()).isEqualTo(reserved).isGreaterThan(100_000);
      assertThat(reservation.tryReserveResponse(MEMORY)).isFalse();
      assertThat(reservation.hasLargeResponse()).isTrue();
    }
    assertThat(memory.reservedBytes()).isZero();
  }

  private static void read(RequestMemory.Reservation reservation, String body) {
    var input = new StreamingBody(-1, () -> {}, Duration.ZERO);
    input.put(Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
    input.end(null);
    StatementReader.readOne(input, reservation, false);
  }

  private static void assertRejected(int status, ThrowingCallable action) {
    assertThatThrownBy(action)
        .isInstanceOfSatisfying(
            HttpStatusException.class,
            rejected -> assertThat(rejected.response().status()).isEqualTo(status));
  }
}
