package dev.verdigris.discovery.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryDefinitionTest {
  private static QueryDefinition parse(String json) throws InvalidDefinitionException {
    return QueryDefinition.parse(Json.parse(json.replace('\'', '"')));
  }

  @Test
  void templateInsertsTheNameAsTextAndSurvivesStorage() throws Exception {
    QueryDefinition query =
        parse(
            "{'Name':'geo-','Template':{'Type':'name_prefix_match','RemoveEmptyTags':true},'Service':"
                + "{'Service':'${name.suffix}','Tags':['${match(1)}','${match(7)}'],'NodeMeta':{'a':'${name.prefix}'}}}");

    QueryDefinition.Selection rendered =
        query.render("geo-$1${name.full}", List.of("", "v2")).service();

    assertThat(rendered.service()).isEqualTo("$1${name.full}");
    assertThat(rendered.tags()).containsExactly("v2");
    assertThat(rendered.nodeMeta()).containsEntry("a", "geo-");
    assertThat(parse(query.toJson())).isEqualTo(query);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {}                                                          | Service.Service is required
          {'Session':'s','Service':{'Service':'a'}}                   | consensus
          {'Service':{'Service':'a','Failover':{'Targets':[{'Peer':'p'}]}}} | no cluster peering
          {'Service':{'Service':'a','Failover':{'NearestN':-1}}}      | NearestN
          {'Service':{'Service':'a'},'DNS':{'TTL':'5'}}               | DNS.TTL
          {'Template':{'Type':'other'},'Service':{'Service':'a'}}     | name_prefix_match
          {'Template':{'Type':'name_prefix_match'},'Service':{'Service':'${x}'}} | has ${x}
          """)
  void rejectsWhatItCannotHonor(String json, String message) {
    assertThatThrownBy(() -> parse(json)).hasMessageContaining(message);
  }

  @Test
  void acceptsTargetsAndIgnoredChecksAndDoesNotStoreTheToken() throws Exception {
    QueryDefinition query =
        parse(
            "{'Token':'secret','Service':{'Service':'a','IgnoreCheckIDs':['c'],"
                + "'Failover':{'Targets':[{'Datacenter':'us'},{'Datacenter':'eu'}]}}}");

    assertThat(query.service().datacenters()).containsExactly("us", "eu");
    assertThat(query.service().ignoredChecks()).containsExactly("c");
    assertThat(query.toJson()).doesNotContain("secret");
    assertThat(parse(query.toJson())).isEqualTo(query);
  }
}
