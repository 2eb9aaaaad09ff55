package dev.verdigris.discovery.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.SqlInstance;
import dev.verdigris.discovery.model.Status;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlInstanceParserTest {
  private static final List<String> COLUMNS =
      List.of("service", "id", "node", "address", "port", "tags", "meta", "weight", "status");

  @Test
  void readsColumnsInAnyOrderAndCase() throws Exception {
    var parser = new SqlInstanceParser("q", List.of("PORT", "Host", "address", "id", "service"));

    assertThat(parser.parse(List.of("80.0", "a", "[fd00::1]", "7", "shop")))
        .isEqualTo(
            new SqlInstanceParser.Parsed(
                "a", new SqlInstance("q", Service.of("7", "shop", "fd00::1", 80), Status.PASSING)));
  }

  @Test
  void weightZeroAlsoAppliesToAWarning() throws Exception {
    var parser =
        new SqlInstanceParser("q", List.of("service", "id", "node", "address", "port", "weight"));

    assertThat(
            parser.parse(List.of("shop", "1", "a", "", "80", "0")).instance().service().weights())
        .isEqualTo(new Service.Weights(0, 0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "service,id,node,address",
        "service,id,node,address,port,tag",
        "service,id,node,host,address,port"
      })
  void rejectsMissingUnknownAndRepeatedColumns(String columns) {
    assertThatThrownBy(() -> new SqlInstanceParser("q", List.of(columns.split(","))))
        .hasMessageContaining("must return service, id, node, address and port");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          service | ''              | service must not be empty
          id      | 'a\tb'          | id must be free of control characters
          node    |                 | node must not be NULL
          address |                 | address must not be NULL
          address | 0.0.0.0         | address must be an address that clients can connect to
          port    | 65536           | port must be an integer from 0 to 65535, not "65536"
          port    | 80.5            | port must be an integer
          port    | 80d             | port must be an integer
          port    | http            | port must be an integer
          tags    | a,b             | tags has invalid JSON
          tags    | {}              | tags must be a list
          meta    | []              | meta must be a JSON object
          meta    | {"a b": "c"}    | a key of meta must be
          weight  | -1              | weight must be an integer from 0 to 65535
          status  | running         | status must be passing, warning or critical, not "running"
          """)
  void rejectsARowAndNamesItsInvalidColumn(String column, @Nullable String value, String message) {
    List<@Nullable String> row =
        Arrays.<@Nullable String>asList("shop", "1", "a", "", "80", null, null, null, null);
    row.set(COLUMNS.indexOf(column), value);

    assertThatThrownBy(() -> new SqlInstanceParser("q", COLUMNS).parse(row))
        .isInstanceOf(InvalidDefinitionException.class)
        .hasMessageContaining(message);
  }
}
