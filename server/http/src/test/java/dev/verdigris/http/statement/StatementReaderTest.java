package dev.verdigris.http.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.RequestBody;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.model.SqlValue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests JSON encoding and request body parsing.
class StatementReaderTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.json.seeds", 4));
  }

  /// Checks that the JSON reader decodes every string that the JSON writer encodes.
  @ParameterizedTest
  @MethodSource("seeds")
  void randomStringsRoundTrip(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      String text = randomText(random);
      String json = "[[\"x\",[" + text(new JsonBytes().string(text)) + "]]]";
      assertThat(read(json).getFirst().parameters())
          .as("seed %d: %s", seed, json)
          .isEqualTo(new SqlStatement.Parameters.Positional(List.of(SqlValue.of(text))));
    }
  }

  private static String randomText(Random random) {
    var text = new StringBuilder();
    int length = random.nextInt(40);
    for (int i = 0; i < length; i++) {
      int codePoint =
          switch (random.nextInt(6)) {
            case 0 -> random.nextInt(0x20);
            case 1 -> "\"\\/".charAt(random.nextInt(3));
            case 2 -> random.nextInt(0x80, 0xd800);
            case 3 -> random.nextInt(0xe000, 0x110000);
            default -> random.nextInt(0x20, 0x7f);
          };
      text.appendCodePoint(codePoint);
    }
    return text.toString();
  }

  /// Truncates and mutates a valid body at random. Each variant must be parsed or rejected cleanly.
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void mutatedBodiesAreParsedOrRejected(long seed) {
    var random = new Random(seed);
    byte[] valid =
        ("[\"a\",[\"b\",[1,null,1.5e3,[1,2],{\"x\":[{}]}]],"
                + "[\"c\",{\":d\":\"\\u00e9\"}],"
                + "{\"query\":\"q\",\"params\":[true],\"named_params\":null,\"more\":[1]}]")
            .getBytes(StandardCharsets.UTF_8);
    for (int i = 0; i < 5_000; i++) {
      byte[] body = Arrays.copyOf(valid, random.nextInt(valid.length + 1));
      for (int changes = random.nextInt(4); changes > 0 && body.length > 0; changes--) {
        body[random.nextInt(body.length)] =
            random.nextInt(3) == 0 ? (byte) random.nextInt() : valid[random.nextInt(valid.length)];
      }
      try {
        assertThat(read(body)).isNotNull();
      } catch (HttpStatusException rejected) {
        assertThat(rejected.response().status())
            .as("seed %d: %s", seed, new String(body, StandardCharsets.UTF_8))
            .isIn(400, 422);
      }
    }
  }

  @Test
  void rejectsExcessiveNesting() {
    String deep = "[[\"x\",[" + "[".repeat(100_000);
    assertThatThrownBy(() -> read(deep)).isInstanceOf(HttpStatusException.class);
  }

  @Test
  void rejectsUnpairedSurrogate() {
    assertThatThrownBy(() -> read("[\"\\ud800\"]")).isInstanceOf(HttpStatusException.class);
  }

  private static List<SqlStatement> read(String body) {
    return read(body.getBytes(StandardCharsets.UTF_8));
  }

  private static List<SqlStatement> read(byte[] body) {
    var memory = new RequestMemory(256L << 20, 256L << 20, Duration.ofSeconds(10));
    try (RequestMemory.Reservation reservation = memory.newReservation(body.length)) {
      return StatementReader.readList(new RequestBody.Buffered(body), reservation, false);
    }
  }

  private static String text(JsonBytes json) {
    return new String(json.toByteArray(), StandardCharsets.UTF_8);
  }
}
