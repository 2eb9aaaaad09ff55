package dev.verdigris.discovery.federation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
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
  void ignoresTheFieldsOfALaterRelease() {
    assertThat(ExportedInstance.decode("web", "[" + with("'later':{'a':1}") + "]")).hasSize(1);
  }
}
