package dev.verdigris.discovery.definition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.model.Service;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedChecksTest {
  private static final Service WEB = Service.of("web", "web", "10.0.0.5", 80);

  private static CheckDefinition check(String fields) throws InvalidDefinitionException {
    return Definitions.check(
        Json.parse(("{'id':'c','notes':'a,\\'HTTP\\':',%s}".formatted(fields)).replace('\'', '"')));
  }

  private static String compact(CheckDefinition check, Service service) {
    return SharedChecks.compact(Json.write(DefinitionWriter.check(check)), service);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'http':'http://10.0.0.5:80/health'                   | true
          'http':'https://localhost:8080/10.0.0.55'            | true
          'http':'http://[::1]/','method':'HEAD'               | true
          'tcp':'0.0.0.0:80'                                   | true
          'grpc':'127.0.0.1:80/web'                            | true
          'http':'http://10.0.0.55/'                           | false
          'tcp':'db.example:80'                                | false
          'http':'http://10.0.0.5/','method':'POST'            | false
          'http':'http://10.0.0.5/','header':{'X-Key':['k']}   | false
          'http':'http://10.0.0.5/','body':'x'                 | false
          'http':'http://10.0.0.5/?token=k'                    | false
          'http':'http://user:secret@10.0.0.5/'                | false
          """)
  void peersRunOnlyHarmlessChecksOfTheInstanceItself(String fields, boolean isShared)
      throws Exception {
    CheckDefinition check = check(fields + ",'interval':'7s'");

    assertThat(SharedChecks.expand(compact(check, WEB), WEB, WEB.address()))
        .isEqualTo(isShared ? check.probe() : null);
  }

  @Test
  void instancesOfAServiceShareOneString() throws Exception {
    Service other = Service.of("other", "web", "10.0.0.6", 81);

    assertThat(compact(check("'http':'http://10.0.0.5:80/','interval':'1s'"), WEB))
        .isNotEmpty()
        .isSameAs(compact(check("'http':'http://10.0.0.6:81/','interval':'1s'"), other));
  }
}
