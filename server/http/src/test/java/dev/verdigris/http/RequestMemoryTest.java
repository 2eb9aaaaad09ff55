package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Who gets memory, who waits for it and who is refused.
@Timeout(60)
class RequestMemoryTest {
  private static final int MEMORY = 1 << 20;

  /// What is for large bodies.
  private static final int LARGE = MEMORY / 4 * 3;

  private final RequestMemory memory = memory(Duration.ofMinutes(1));

  private static RequestMemory memory(Duration waitMax) {
    return new RequestMemory(MEMORY, 10 * MEMORY, waitMax);
  }

  @Test
  void aTextThatTheHeapDoesNotHoldIsRefused() {
    String text = "x".repeat(MEMORY / RequestMemory.BYTES_PER_BYTE_READ);
    try (RequestMemory.Share share = memory.share(text.length())) {
      assertRefused(413, () -> read(share, "[\"x\",[\"" + text + "\"]]"));
    }
    assertThat(memory.taken()).isZero();
  }

  @Test
  void aBodyAboveTheLimitIsRefusedBeforeItIsRead() {
    try (RequestMemory.Share share = memory.share(10 * MEMORY + 1)) {
      assertRefused(413, () -> StatementReader.readOne(new Body.Whole(new byte[0]), share));
    }
  }

  @Test
  void ofABlobOnlyTheBytesCountAndNotTheirJson() {
    String blob = "255,".repeat(MEMORY / 8) + "0";
    String body = "[\"x\",[[" + blob + "]]]";
    try (RequestMemory.Share share = memory.share(body.length())) {
      read(share, body);
      assertThat(memory.taken()).isBetween(MEMORY / 8L, MEMORY / 6L);
    }
    assertThat(memory.taken()).isZero();
  }

  @Test
  void manySmallValuesAreAsMuchAsALargeOne() {
    String body = "[\"x\",[" + "1,".repeat(MEMORY / RequestMemory.BYTES_PER_VALUE) + "1]]";
    try (RequestMemory.Share share = memory.share(body.length())) {
      assertRefused(413, () -> read(share, body));
    }
  }

  @Test
  void aLargeBodyWaitsUntilAnotherGivesMemoryBackAndASmallOneDoesNot() throws Exception {
    RequestMemory.Share first = memory.share(LARGE);
    first.admit();
    RequestMemory.Share second = memory.share(LARGE);
    Thread waiting = Thread.ofPlatform().start(second::admit);
    while (waiting.getState() != Thread.State.TIMED_WAITING) {
      assertThat(waiting.isAlive()).isTrue();
      Thread.onSpinWait();
    }
    try (RequestMemory.Share small = memory.share(100)) {
      assertThat(small.admitAtOnce()).isTrue();
    }
    first.close();
    waiting.join();
    assertThat(memory.taken()).isEqualTo(LARGE);
    second.close();
    assertThat(memory.taken()).isZero();
  }

  @Test
  void whoWaitsInVainIsToldToComeLater() {
    RequestMemory impatient = memory(Duration.ofMillis(1));
    try (RequestMemory.Share first = impatient.share(LARGE);
        RequestMemory.Share second = impatient.share(LARGE)) {
      first.admit();
      assertRefused(503, second::admit);
    }
    assertThat(impatient.taken()).isZero();
  }

  /// Two that each hold what the other waits for would wait for ever.
  @Test
  void whoHoldsMemoryDoesNotWaitForMore() {
    try (RequestMemory.Share one = memory.share(-1);
        RequestMemory.Share two = memory.share(-1)) {
      one.keep(LARGE / 2);
      two.keep(LARGE / 2);
      assertRefused(503, () -> two.keep(LARGE / 4));
    }
    assertThat(memory.taken()).isZero();
  }

  @Test
  void aLongAnswerHasItsRoomUntilItIsTakenAndASmallOneNeedsNone() {
    try (RequestMemory.Share share = memory.share(0)) {
      assertThat(share.answerAtOnce(1_000)).isTrue();
      assertThat(share.hasLongAnswer()).isFalse();
      assertThat(share.answerAtOnce(100_000)).isTrue();
      long taken = memory.taken();
      assertThat(share.answerAtOnce(100_000)).isTrue(); // as when it is made anew
      assertThat(memory.taken()).isEqualTo(taken).isGreaterThan(100_000);
      assertThat(share.answerAtOnce(MEMORY)).isFalse();
      assertThat(share.hasLongAnswer()).isTrue();
    }
    assertThat(memory.taken()).isZero();
  }

  private static void read(RequestMemory.Share share, String body) {
    var input = new BodyInput(-1, () -> {}, Duration.ZERO);
    input.put(Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
    input.end(null);
    StatementReader.readOne(input, share);
  }

  private static void assertRefused(int status, ThrowingCallable action) {
    assertThatThrownBy(action)
        .isInstanceOfSatisfying(
            HttpStatusException.class,
            refused -> assertThat(refused.answer().status()).isEqualTo(status));
  }
}
