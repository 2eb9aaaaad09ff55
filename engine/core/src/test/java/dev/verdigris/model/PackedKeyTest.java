package dev.verdigris.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PackedKeyTest {
  private static List<List<String>> recorded() throws IOException {
    List<List<String>> lines = RecordedValues.lines("packed-keys.txt");
    assertThat(lines).hasSizeGreaterThan(70);
    return lines;
  }

  private static List<SqlValue> values(List<String> line) {
    return line.subList(1, line.size()).stream().map(RecordedValues::parse).toList();
  }

  @Test
  void packsAsCrSqliteDoes() throws IOException {
    for (List<String> line : recorded()) {
      assertThat(PackedKey.pack(values(line))).hasToString(line.getFirst());
    }
  }

  @Test
  void unpacksWhatCrSqlitePacked() throws IOException, MalformedMessageException {
    for (List<String> line : recorded()) {
      var key = new PackedKey(HexFormat.of().parseHex(line.getFirst()));
      key.requireWellFormed();
      assertThat(key.unpack()).isEqualTo(values(line));
    }
  }

  @Test
  void ignoresBytesAfterTheLastValue() throws MalformedMessageException {
    var key = new PackedKey(HexFormat.of().parseHex("010901ffff"));
    key.requireWellFormed();
    assertThat(key.unpack()).containsExactly(SqlValue.of(1));
  }

  @ParameterizedTest
  @CsvSource({
    "'', empty key",
    "01, key is truncated at byte 1",
    "0109, key is truncated at byte 2",
    "010b0261, key is truncated at byte 4",
    "0102000000, key is truncated at byte 5",
    "0100, invalid value type in key: 0",
    "0106, invalid value type in key: 6",
    "0107, invalid value type in key: 7",
    "014901, invalid number width in key: 9",
    "0143ffffffffffffffff, key is truncated at byte 10",
    "01437fffffffffffffff, key is truncated at byte 10",
  })
  void rejectsMalformedKeys(String hex, String message) {
    var key = new PackedKey(HexFormat.of().parseHex(hex));
    assertThatThrownBy(key::unpack)
        .isInstanceOf(MalformedMessageException.class)
        .hasMessage(message);
    assertThatThrownBy(key::requireWellFormed)
        .isInstanceOf(MalformedMessageException.class)
        .hasMessage(message);
  }

  @Test
  void validationAgreesWithUnpackOnRandomBytes() {
    long seed = 20_260_401;
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    for (int i = 0; i < 20_000; i++) {
      var bytes = new byte[random.nextInt(12)];
      random.nextBytes(bytes);
      if (bytes.length > 0) {
        bytes[0] = (byte) random.nextInt(4);
      }
      var key = new PackedKey(bytes);
      assertThat(isRejected(key::requireWellFormed))
          .as("seed %d, key %s", seed, key)
          .isEqualTo(isRejected(key::unpack));
    }
  }

  private interface Attempt {
    void run() throws MalformedMessageException;
  }

  private static boolean isRejected(Attempt attempt) {
    try {
      attempt.run();
      return false;
    } catch (MalformedMessageException e) {
      return true;
    }
  }

  @Test
  void keyHasAtMost255Values() throws MalformedMessageException {
    var values = new ArrayList<SqlValue>(Collections.nCopies(PackedKey.VALUES_MAX, SqlValue.NULL));
    assertThat(PackedKey.pack(values).unpack()).isEqualTo(values);
    values.add(SqlValue.NULL);
    assertThatThrownBy(() -> PackedKey.pack(values)).isInstanceOf(IllegalArgumentException.class);
  }
}
