package dev.verdigris.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.consul.ConsulClient;
import dev.verdigris.json.JsonTrees;
import dev.verdigris.migration.testing.CurrentConsul;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ExternalNodesTest {
  private static final String NODE =
      "'Address':'10.0.0.1','ID':'i','Node':'db','NodeMeta':{'a':'1'},'TaggedAddresses':{'wan':'w'}";
  private static final String SERVICE = "{'ID':'pg','Name':'pg','Port':5432}";
  private static final String CHECK =
      "{'CheckID':'c','Definition':{'TCP':'db:1'},'Name':'c','Notes':'n','ServiceID':'pg','Status':'passing'}";

  private static ExternalNodes read() throws IOException {
    try (var consul = new CurrentConsul()) {
      consul.responses.put(
          "catalog/nodes",
          "[{'Node':'db','ID':'i','Address':'10.0.0.1','TaggedAddresses':{'wan':'w'},'Meta':{'a':'1','consul-x':''}}]");
      consul.responses.put(
          "catalog/node/db", "{'Services':{'pg':{'ID':'pg','Service':'pg','Port':5432}}}");
      consul.responses.put(
          "health/state/any",
          "[{'Node':'db','CheckID':'c','ServiceID':'pg','Status':'passing','Notes':'n','Definition':{'TCP':'db:1'}}]");
      return ExternalNodes.read(new ConsulClient(consul.address(), null, ConsulClient.Scope.NONE));
    }
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  @Test
  void hashIsTheOneThatEarlierImportsHaveStored() throws IOException {
    String canonical = "[{" + NODE + "},{'pg':" + SERVICE + "},{'c':" + CHECK + "}]";

    assertThat(read().inConsul()).isEqualTo(Map.of("db", Dataset.hash(json(canonical))));
  }

  @Test
  void serviceIsRegisteredTogetherWithItsChecks() throws IOException {
    ExternalNode node = Objects.requireNonNull(read().nodes().get("db"));

    assertThat(JsonTrees.toText(node.request("")))
        .isEqualTo(json("{" + NODE + ",'Service':null,'Checks':[]}"));
    assertThat(JsonTrees.toText(node.request("pg")))
        .isEqualTo(json("{" + NODE + ",'Service':" + SERVICE + ",'Checks':[" + CHECK + "]}"));
  }
}
