package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretFilesTest {
  private static final String VARIABLE = "VERDIGRIS__API__AUTHORIZATION__BEARER_TOKEN";

  @TempDir private Path directory;

  private static Config parseWith(String line, Map<String, String> environment) {
    return Config.parse(
        """
        gossip = { addr = "127.0.0.1:8787", plaintext = true }
        db.path = "db"
        [api]
        addr = "127.0.0.1:8080"
        """
            + line,
        "verdigris.toml",
        environment);
  }

  private Path file(String contents) throws IOException {
    return Files.writeString(directory.resolve("token"), contents);
  }

  @ParameterizedTest
  @CsvSource({"authorization.bearer-token-file", "authz.bearer_file"})
  void readsSecretFromSpecifiedFile(String key) throws IOException {
    Config config = parseWith(key + " = '" + file("s3cret\n") + "'", Map.of());
    assertThat(config.api().bearerToken()).isEqualTo("s3cret");
    assertThat(config.files()).containsExactly(directory.resolve("token"));
    assertThat(config.settings())
        .extracting(EffectiveSetting::toml)
        .noneMatch(line -> line.contains("s3cret"))
        .anyMatch(line -> line.contains("is set and not shown # " + directory));
    assertThat(config.settings().toString()).doesNotContain("s3cret");
  }

  @Test
  void variableOverridesInlineSecretAndSecretFile() throws IOException {
    String inFile = file("of the file").toString();
    assertThat(
            parseWith("authz.bearer-file = '" + inFile + "'", Map.of(VARIABLE, "given"))
                .api()
                .bearerToken())
        .isEqualTo("given");
    assertThat(
            parseWith("authz.bearer = 'given'", Map.of(VARIABLE + "_FILE", inFile))
                .api()
                .bearerToken())
        .isEqualTo("of the file");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|is empty",
        "' \n'|is empty",
        "'user\ns3cret'|must contain only the secret",
      })
  void rejectsEmptyOrMultilineSecretFile(String contents, String reason) throws IOException {
    Path file = file(contents);
    assertThatThrownBy(() -> parseWith("authz.bearer-file = '" + file + "'", Map.of()))
        .hasMessageContaining("bearer-file (verdigris.toml line 5) specifies a secret file, but")
        .hasMessageContaining(file + " " + reason)
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void rejectsMissingFileMisspelledKeyAndDuplicateSecret() {
    assertThatThrownBy(() -> parseWith("authz.bearer-file = 'absent'", Map.of()))
        .hasMessageContaining("absent does not exist");
    assertThatThrownBy(() -> parseWith("bearer_token_file = 'token'", Map.of()))
        .hasMessageContaining("the API would be unauthenticated");
    assertThatThrownBy(() -> parseWith("authz.bearer = 'a'\nauthz.bearer-file = 'b'", Map.of()))
        .hasMessageContaining("is set twice");
  }
}
