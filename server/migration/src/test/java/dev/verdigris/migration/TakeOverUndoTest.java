package dev.verdigris.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.consul.ConsulClient;
import dev.verdigris.migration.testing.CurrentConsul;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeOverUndoTest {
  @ParameterizedTest
  @CsvSource({
    "catalog/service/consul, 500 No cluster leader, false",
    "catalog/service/consul, 403 ACL not found, false",
    "acl/token/self, 500 The ACL system is currently in legacy mode., false",
    "acl/token/self, 401 ACL support disabled, true",
    "acl/token/self, 403 ACL not found, true"
  })
  void undoWaitsOnlyForErrorsOfStartingServers(String path, String error, boolean isReady)
      throws IOException {
    try (var consul = new CurrentConsul()) {
      ConsulAgent agent =
          ConsulAgent.read(new ConsulClient(consul.address(), null, ConsulClient.Scope.NONE));
      consul.errors.put(path, new ArrayDeque<>(List.of(error)));

      assertThat(TakeOverUndo.areServersReady(agent)).isEqualTo(isReady);
      assertThat(TakeOverUndo.areServersReady(agent)).isTrue();
    }
  }
}
