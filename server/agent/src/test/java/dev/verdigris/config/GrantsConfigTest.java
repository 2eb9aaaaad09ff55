package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.access.Grants;
import dev.verdigris.access.User;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GrantsConfigTest {
  @Test
  void userWithoutListsIsNotLimitedToTables() {
    assertThat(user("role = 'write'").grants()).isNull();
  }

  @Test
  void absentOrEmptyListGrantsNothing() {
    assertThat(user("role = 'write'\nread = ['orders']").grants())
        .isEqualTo(new Grants(List.of("orders"), List.of()));
    assertThat(user("role = 'write'\nwrite = []").grants())
        .isEqualTo(new Grants(List.of(), List.of()));
  }

  @Test
  void rejectsGrantsThatContradictTheRole() {
    assertThatThrownBy(() -> user("role = 'read'\nwrite = ['orders']"))
        .hasMessageContaining(
            "the grants of app are invalid: a grant to write needs the role write");
    assertThatThrownBy(() -> user("role = 'admin'\nread = ['orders']"))
        .hasMessageContaining("cannot be limited to tables");
  }

  private static User user(String settings) {
    String common =
        """
        db.path = 'state.db'
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        [[access.users]]
        name = 'app'
        """;
    Config config = Config.parse(common + settings, "verdigris.toml", Map.of());
    return config.get(AccessConfig.class).users().getFirst();
  }
}
