package dev.verdigris.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.consul.ConsulClient;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.migration.testing.CurrentConsul;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsulAclsTest {
  private CurrentConsul consul;

  @BeforeEach
  void start() throws IOException {
    consul = new CurrentConsul();
    consul.responses.put(
        "acl/policy/here",
        "{'Rules':'key_prefix \\'a/\\' {policy=\\'write\\'}','Datacenters':['dc1']}");
    consul.responses.put(
        "acl/policy/staging",
        "{'Rules':'key_prefix \\'\\' {policy=\\'write\\'}','Datacenters':['staging']}");
    consul.responses.put("acl/policy/reader", "{'Rules':'key_prefix \\'\\' {policy=\\'read\\'}'}");
    consul.responses.put(
        "acl/policy/odd", "{'Name':'odd','Rules':'kye \\'a\\' {policy=\\'deny\\'}'}");
    consul.responses.put("acl/role/dns", "{'TemplatedPolicies':[{'TemplateName':'builtin/dns'}]}");
    consul.responses.put(
        "acl/role/web", "{'ServiceIdentities':[{'ServiceName':'web','Datacenters':['staging']}]}");
    consul.responses.put("acl/role/r", "{'Policies':[{'ID':'here'},{'ID':'staging'}]}");
    consul.responses.put(
        "acl/templated-policy/preview/builtin/dns",
        "{'Rules':'query_prefix \\'\\' {policy=\\'read\\'}'}");
  }

  @AfterEach
  void stop() {
    consul.close();
  }

  private List<String> rulesOf(String token, boolean allowsByDefault) throws Exception {
    var acls =
        new ConsulAcls(
            new ConsulClient(consul.address(), null, ConsulClient.Scope.NONE),
            "dc1",
            allowsByDefault);
    return acls.policyOf(AclToken.fromJson(Json.parse(token.replace('\'', '"'))))
        .text()
        .lines()
        .map(String::strip)
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'Policies':[{'ID':'staging'}]} | ``
          {'Roles':[{'ID':'r'}]} | key_prefix write a%2F
          {'ServiceIdentities':[{'ServiceName':'web'}]} | service write web;service_prefix read;node_prefix read
          {'ServiceIdentities':[{'ServiceName':'web','Datacenters':['staging']}]} | ``
          {'NodeIdentities':[{'NodeName':'n','Datacenter':'dc1'}]} | service_prefix read;node write n
          {'NodeIdentities':[{'NodeName':'n','Datacenter':'staging'}]} | ``
          {'TemplatedPolicies':[{'TemplateName':'builtin/dns'}]} | query_prefix read
          {'TemplatedPolicies':[{'TemplateName':'builtin/dns','Datacenters':['staging']}]} | ``
          {'TemplatedPolicies':[{'TemplateName':'builtin/dns','Datacenters':['staging']}],'Roles':[{'ID':'dns'}]} | ``
          {'ServiceIdentities':[{'ServiceName':'web'}],'Roles':[{'ID':'web'}]} | ``
          {'ServiceIdentities':[{'ServiceName':'web','Datacenters':['dc1']}],'Roles':[{'ID':'web'}]} | service write web;service_prefix read;node_prefix read
          """)
  void tokenGetsOnlyTheRulesOfThisDatacenter(String token, String expected) throws Exception {
    assertThat(String.join(";", rulesOf(token, false))).isEqualTo(expected);
  }

  @Test
  void defaultPolicyAllowsOnlyWhatNoRuleCovers() throws Exception {
    assertThat(rulesOf("{'Policies':[{'ID':'reader'}]}", true))
        .contains("service_prefix write", "key_prefix read")
        .doesNotContain("key_prefix write");
  }

  @Test
  void tokenWithARuleThatMayBeADenialIsRejected() {
    assertThatThrownBy(() -> rulesOf("{'Policies':[{'ID':'here'},{'ID':'odd'}]}", false))
        .hasMessageContaining("policy odd");
    assertThatThrownBy(() -> rulesOf("{'Legacy':true}", false)).hasMessageContaining("legacy");
  }
}
