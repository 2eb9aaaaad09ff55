package dev.verdigris.discovery.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ExportedInstanceTest {
  /// Returns a valid object with more fields, which replace those of the same name.
  private static String with(String fields) {
    return ("{'node':'a','node_address':'10.0.0.1','id':'w'," + fields + "}").replace('\'', '"');
  }

  static Stream<String> invalidRows() {
    Stream<String> objects =
        Stream.of(
            "'node':'a b'",
            "'node':null",
            "'node_address':'0.0.0.0'",
            "'id':''",
            "'address':'http://a/'",
            "'port':65536",
            "'port':'80'",
            "'weight':-1",
            "'tags':'a'",
            "'tags':" + Collections.nCopies(65, "''"),
            "'meta':[]",
            "'id':'" + "x".repeat(ExportedInstance.CHARS_MAX) + "'");
    return Stream.concat(
        objects.map(each -> List.of(with(each)).toString()),
        Stream.of(
            "",
            "{}",
            "[1]",
            "[".repeat(5000),
            Collections.nCopies(33, with("'port':1")).toString()));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("invalidRows")
  void rejectsAnInvalidRow(String json) {
    assertThat(ExportedInstance.decode("web", json)).isNull();
  }

  @Test
  void drainedInstanceStaysDrainedInAnotherRegion() {
    assertThat(ExportedInstance.decode("web", "[" + with("'weight':0") + "]"))
        .singleElement()
        .extracting(each -> each.service().weights())
        .isEqualTo(new Service.Weights(0, 0));
  }

  private static Instance instance(Node node, Service service, Status status) {
    var host = new NodeView(node, null, NodeLiveness.ALIVE, List.of(), Status.PASSING, 1, 1);
    return new Instance(
        host, service, null, List.of(), status, Instance.Scope.ALL_HOSTS, null, 1, 1);
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  @Test
  void encodingOmitsDefaults() {
    var node = new Node("a", "i", "10.0.0.1", "dc1", Map.of(), Map.of());
    Service service = Service.of("w", "web", "", 0);

    assertThat(ExportedInstance.encodeWhole(instance(node, service, Status.PASSING), false))
        .isEqualTo(json("{'node':'a','node_address':'10.0.0.1','id':'w','port':0}"));
    assertThat(Detail.of(node, Detail.NO_SERVICE, List.of()))
        .isEqualTo(new Detail(json("{'node':['a','i','10.0.0.1'],'checks':[]}"), ""));
  }

  /// Gateways of different releases write the same row, and would overwrite each other's.
  @Test
  void encodingKeepsTheReleasedOrderOfFields() {
    var node = new Node("a", "i", "10.0.0.1", "dc1", Map.of("wan", "n"), Map.of("r", "1"));
    var extras =
        new Service.Extras(
            Map.of("wan", new Service.TaggedAddress("s", 81)), List.of(), "", "", "", false);
    var service =
        new Service(
            "w", "web", List.of("t"), "h", 80, Map.of("m", "2"), new Service.Weights(3, 2), extras);

    assertThat(ExportedInstance.encodeWhole(instance(node, service, Status.WARNING), false))
        .isEqualTo(
            json(
                "{'node':'a','node_address':'10.0.0.1','id':'w','address':'h','port':80,'tags':['t'],'meta':{'m':'2'},'node_wan':'n','wan':'s','wan_port':81,'weight':2,'warning':true}"));
    String detail =
        """
        {'node':['a','i','10.0.0.1'],'node_addresses':{'wan':'n'},'node_meta':{'r':'1'},\
        'service':{'ID':'w','Name':'web','Tags':['t'],'Address':'h','Port':80,'Meta':{'m':'2'},\
        'Weights':{'Passing':3,'Warning':2},'TaggedAddresses':{'wan':{'Address':'s','Port':81}}},\
        'checks':[['c','c','w','','']]}\
        """;
    assertThat(Detail.of(node, service, List.of(Check.of("c", "w", Status.WARNING))))
        .isEqualTo(new Detail(json(detail), "w"));
  }

  @Test
  void ignoresTheFieldsOfALaterRelease() {
    assertThat(ExportedInstance.decode("web", "[" + with("'later':{'a':1}") + "]")).hasSize(1);
  }
}
