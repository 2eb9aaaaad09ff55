package dev.verdigris.jsontree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;

class JsonTreeTest {
  @Test
  void readsEveryKindOfValue() {
    assertThat(parse("[1, 256, -1.5, \"a\", true, null, {\"k\": []}, 18446744073709551616]"))
        .isEqualTo(
            Arrays.asList(
                1L, 256L, -1.5, "a", true, null, Map.of("k", List.of()), BigInteger.TWO.pow(64)));
  }

  @Test
  void storesAnArrayOfBytesCompactly() {
    assertThat(parse("[0, 255]"))
        .isEqualTo(List.of(0L, 255L))
        .isInstanceOfSatisfying(
            JsonTree.ByteList.class, list -> assertThat(list.bytes()).containsExactly(0, -1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "[1,", "{\"a\":", "nul"})
  void rejectsEmptyAndMalformedInput(String json) {
    assertThatThrownBy(() -> parse(json)).isInstanceOf(JacksonException.class);
  }

  private static @Nullable Object parse(String json) {
    return JsonTree.parse(json.getBytes(UTF_8));
  }
}
