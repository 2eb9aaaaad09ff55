package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.access.Identities;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegisterPermissionTest {
  @ParameterizedTest
  @CsvSource({
    "read, '', false",
    "write, '', false",
    "admin, '', true",
    "read, register = true, true"
  })
  void onlyAdminsAndUsersWithThePermissionMayRegister(String role, String line, boolean expected) {
    Config config =
        Config.parse(
            """
            db.path = 'state.db'
            api.bind_addr = '127.0.0.1:0'
            gossip.bind_addr = '127.0.0.1:0'
            gossip.plaintext = true
            [[access.users]]
            name = 'app'
            role = '%s'
            %s
            """
                .formatted(role, line),
            "verdigris.toml",
            Map.of());

    var identities = new Identities(config.get(AccessConfig.class).users());

    assertThat(identities.trust("app").identity().mayRegister()).isEqualTo(expected);
  }
}
