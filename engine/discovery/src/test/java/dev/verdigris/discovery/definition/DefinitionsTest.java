package dev.verdigris.discovery.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefinitionsTest {
  private static ServiceDefinition parse(String json) throws InvalidDefinitionException {
    return Definitions.parseService(Json.parse(json.replace('\'', '"')));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
                                                                 | the document is empty
          []                                                     | must be a JSON object
          {'name':'a',}                                          | invalid JSON at line 1
          {'name':'a'} {}                                        | more text follows
          {'service':{'name':'a'}}                               | format of a definition file
          {'services':[{'name':'a'}]}                            | format of a definition file
          {'port':1}                                             | Name is required
          {'name':'a','prot':1}                                  | unknown field "prot"
          {'name':'a','port':70000}                              | Port must be an integer from 0 to 65535, not 70000
          {'name':'a','port':'80'}                               | Port must be an integer
          {'name':'a','address':'0.0.0.0'}                       | Address must be
          {'name':'a','tags':'x'}                                | Tags must be a list
          {'name':'a','meta':{'a b':'x'}}                        | a key of Meta
          {'name':'a','meta':{'consul-x':'x'}}                   | a key of Meta
          {'name':'a','weights':{'passing':0}}                   | Weights.Passing
          {'name':'a','connect':{'native':true}}                 | no service mesh
          {'name':'a','connect':{'sidecar_service':{}}}          | no service mesh
          {'name':'a','check':{'tcp':'h:1'}}                     | needs an Interval
          {'name':'a','check':{'tcp':'h:1','interval':'10'}}     | with a unit
          {'name':'a','check':{'tcp':'h:70000','interval':'1s'}} | a host and a port
          {'name':'a','check':{'http':'h/x','interval':'1s'}}    | must be a URL
          {'name':'a','check':{'http':'file:///x','interval':'1s'}} | must be a URL
          {'name':'a','check':{'htpp':'http://h','interval':'1s'}}  | unknown field "htpp"
          {'name':'a','check':{'ttl':'1s','tcp':'h:1'}}          | either a TTL, an alias
          {'name':'a','check':{'ttl':'1s','status':'ok'}}        | passing, warning or critical
          {'name':'a','check':{'ttl':'1s','id':'serfHealth'}}    | not reserved
          {'name':'a','check':{'udp':'h:1','interval':'1s'}}     | UDP is not supported
          {'name':'a','check':{'args':['x'],'interval':'1s'}}    | runs a program
          {'name':'a','check':{'http':'http://h','interval':'1s','header':{'A':['x\\r\\nB: y']}}} | control characters
          """)
  void rejectsInvalidDefinitionWithTheCause(String json, String message) {
    assertThatThrownBy(() -> parse(Objects.toString(json, "")))
        .isInstanceOf(InvalidDefinitionException.class)
        .hasMessageContaining(message);
  }

  @Test
  void acceptsTheEmptyFieldsThatClientsSend() throws Exception {
    assertThat(
            parse(
                "{'Kind':'','ID':null,'Name':'a','Tags':null,'Check':{},'Checks':null,'Connect':{},'Proxy':null,'Namespace':'default'}"))
        .isEqualTo(new ServiceDefinition(Service.of("a", "a", "", 0), List.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'name':'b','Name':'a'                                 | 'name':'a'
          'name':'a','check':{'ttl':'0s','interval':'0s'}       | 'name':'a'
          'name':'a','check':{'ttl':'+1s','timeout':'-1s','success_before_passing':-1} | 'name':'a','check':{'ttl':'1s'}
          'name':'a','check':{'tcp':'h:1','grpc':'h:2','interval':10} | 'name':'a','check':{'tcp':'h:1','interval':'1s'}
          'name':'a','checks':[{'id':'c','ttl':'1s'},{'id':'c','ttl':'2s'}] | 'name':'a','check':{'id':'c','ttl':'2s'}
          """)
  void readsOddDefinitionsAsConsulDoes(String odd, String plain) throws Exception {
    assertThat(parse("{" + odd + "}")).isEqualTo(parse("{" + plain + "}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      textBlock =
          """
          http://h/a/b?x http://:80/é?p=a|b&q=10%&r=%20#f http://localhost:80/%C3%A9?p=a%7Cb&q=10%25&r=%20
          http://h/a/b?x http://u:p@ss@[::1]:/ http://u:p%40ss@[::1]/
          http://h/a/b?x ?moved=1 http://h/a/b?moved=1
          http://h/a/b?x ../c[0] http://h/c%5B0%5D
          https://my_host //other/x https://other/x
          http://my_host x http://my_host/x
          """)
  void resolvesUrlsAsGoDoes(String base, String reference, String expected) {
    assertThat(HttpUrl.resolve(URI.create(base), reference)).hasToString(expected);
  }

  @Test
  void appliesConsulsDefaults() throws Exception {
    List<CheckDefinition> checks =
        parse("{'name':'a','check':{'TTL':30000000000},'checks':[{'tcp':':80','interval':'10ms'}]}")
            .checks();

    assertThat(checks)
        .extracting(CheckDefinition::id)
        .containsExactly("service:a:1", "service:a:2");
    assertThat(checks).extracting(CheckDefinition::initialStatus).containsOnly(Status.CRITICAL);
    assertThat(checks)
        .extracting(CheckDefinition::probe)
        .containsExactly(
            new Probe.Ttl(Duration.ofSeconds(30)),
            new Probe.Tcp(
                new Probe.Schedule(Duration.ofSeconds(1), Duration.ofSeconds(10)),
                "localhost",
                80,
                null));
  }

  @Test
  void writtenDefinitionsParseToTheSameValues() throws Exception {
    ServiceDefinition original =
        parse(
            """
            {'name':'%s','address':'[fd00::1]','tags':['a','é'],'meta':{'b':'','a':'1'},
             'weights':{'passing':2,'warning':0},'ports':[{'name':'http','port':80,'default':true}],
             'tagged_addresses':{'wan':{'address':'h','port':1}},'locality':{'zone':'z'},
             'socket_path':'/s','enable_tag_override':true,'checks':[
              {'http':'https://my_host/x?y','interval':'1.5s','method':'POST','header':{'A':['1','2']},
               'body':'b','disable_redirects':true,'tls_server_name':'n','tls_skip_verify':true},
              {'tcp':'[::1]:1','tcp_use_tls':true,'interval':'1m','timeout':'1500us','notes':'n',
               'success_before_passing':2,'failures_before_critical':3,'failures_before_warning':1},
              {'grpc':'h:1/s','grpc_use_tls':true,'interval':'1h','status':'warning'},
              {'alias_node':'n','alias_service':'s'},
              {'ttl':'5s','deregister_critical_service_after':'90m'}]}
            """
                .formatted("n".repeat(DefinitionLimits.NAME_CHARS_MAX)));

    assertThat(original.service().port()).isEqualTo(80);
    assertThat(
            Definitions.service(
                    Json.parse(Json.write(DefinitionWriter.service(original.service()))))
                .service())
        .isEqualTo(original.service());
    for (CheckDefinition check : original.checks()) {
      assertThat(Definitions.check(Json.parse(Json.write(DefinitionWriter.check(check)))))
          .isEqualTo(check);
    }
  }

  @Test
  void rejectsDefinitionsBeyondTheLimits() {
    assertThatThrownBy(() -> parse("{'name':'" + "n".repeat(256) + "'}"))
        .hasMessageContaining("the limit is 255");
    assertThatThrownBy(() -> parse("{'name':'a','tags':[" + "'t',".repeat(4096) + "'t']}"))
        .hasMessageContaining("the limit is 4096");
    assertThatThrownBy(() -> parse("[".repeat(10_000)))
        .isInstanceOf(InvalidDefinitionException.class);
  }
}
