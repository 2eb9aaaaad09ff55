package dev.verdigris.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordHashTest {
  private static final PasswordHash HASH = PasswordHash.of("pencil", new byte[16], 4_096);

  @Test
  void usesPostgresTextFormat() {
    assertThat(HASH.text()).startsWith("SCRAM-SHA-256$4096:AAAAAAAAAAAAAAAAAAAAAA==$");
    assertThat(PasswordHash.parse(HASH.text())).isEqualTo(HASH);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "pencil",
        "SCRAM-SHA-256$4096:AAAA$AAAA:AAAA",
        "SCRAM-SHA-256$0:AAAA$AAAA:AAAA",
        "SCRAM-SHA-256$4096:?$?:?",
        "md5abc"
      })
  void rejectsInvalidHashWithoutQuotingIt(String text) {
    assertThatThrownBy(() -> PasswordHash.parse(text)).isInstanceOf(IllegalArgumentException.class);
    if (!text.isEmpty()) {
      assertThatThrownBy(() -> PasswordHash.parse(text)).message().doesNotContain(text);
    }
  }

  @Test
  void toStringOmitsTheHash() {
    assertThat(HASH.toString()).doesNotContain(HASH.storedKey()).doesNotContain(HASH.salt());
  }
}
