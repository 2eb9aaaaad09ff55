package dev.verdigris.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.access.Policy.Rule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PolicyTest {
  @Test
  void exactRuleThenLongestPrefixThenStrongestAccessDecides() {
    var random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      var rules = new ArrayList<Rule>();
      for (int i = random.nextInt(8); i > 0; i--) {
        rules.add(
            new Rule(
                Resource.KEY,
                random.nextBoolean(),
                name(random),
                Access.values()[random.nextInt(4)]));
      }
      String key = name(random);
      Access effective =
          rules.stream()
              .filter(
                  each -> each.isPrefix() ? key.startsWith(each.name()) : key.equals(each.name()))
              .max(
                  Comparator.comparing((Rule each) -> !each.isPrefix())
                      .thenComparing(each -> each.name().length())
                      .thenComparing(Rule::access))
              .map(Rule::access)
              .orElse(Access.DENY);
      Identity user = userWith(Policy.parse(new Policy(rules).text()));

      assertThat(user.allows(Access.READ, Resource.KEY, key))
          .as("%s %s", rules, key)
          .isEqualTo(effective != Access.DENY);
      assertThat(user.allows(Access.WRITE, Resource.KEY, key))
          .as("%s %s", rules, key)
          .isEqualTo(effective == Access.WRITE);
      for (int length = 0; effective != Access.WRITE && length <= key.length(); length++) {
        assertThat(user.allowsAll(Access.WRITE, Resource.KEY, key.substring(0, length))).isFalse();
      }
    }
  }

  private static String name(Random random) {
    var name = new StringBuilder();
    random.ints(random.nextInt(4), 0, 3).forEach(each -> name.append("a \n".charAt(each)));
    return name.toString();
  }

  @Test
  void namesOfServicesMatchInAnyCaseButKeysDoNot() {
    Identity user =
        userWith(
            new Policy(
                List.of(
                    new Rule(Resource.SERVICE, true, "", Access.WRITE),
                    new Rule(Resource.SERVICE, false, "Payments", Access.DENY),
                    new Rule(Resource.KEY, false, "key", Access.READ))));

    assertThat(user.allows(Access.WRITE, Resource.SERVICE, "pAYMENTS")).isFalse();
    assertThat(user.allows(Access.READ, Resource.KEY, "KEY")).isFalse();
  }

  @Test
  void shortFormWritesItsServicesAndReadsTheCatalog() {
    Identity user = userWith(new Policy(Policy.rulesForServices(List.of("blog", "blog-*"))));

    assertThat(List.of("blog", "blog-api", "blogs", "pay"))
        .filteredOn(each -> user.allows(Access.WRITE, Resource.SERVICE, each))
        .containsExactly("blog", "blog-api");
    assertThat(Resource.values())
        .filteredOn(each -> user.allows(Access.READ, each, "other"))
        .containsExactly(Resource.SERVICE, Resource.NODE);
    assertThat(user.influenceOnAllServices()).isNull();
    assertThatThrownBy(() -> Policy.rulesForServices(List.of("*-api")))
        .hasMessageContaining("prefix");
  }

  @Test
  void readingAllServicesRevealsNoNode() {
    var policy = new Policy(List.of(new Rule(Resource.SERVICE, true, "", Access.READ)));

    assertThat(policy.readsCatalog()).isFalse();
    assertThat(userWith(policy).allows(Access.READ, Resource.NODE, "host")).isFalse();
  }

  @Test
  void documentHasQueryRulesAndListsWhatItSkips() {
    PolicyDocument document =
        PolicyDocument.read(
            Map.of(
                "query_prefix", List.of(Map.of("geo-", List.of(Map.of("policy", "read")))),
                "service", Map.of("web", Map.of("policy", "write", "intentions", "read")),
                "namespace", Map.of("team", Map.of()),
                "operator", "write"));
    Identity user = userWith(new Policy(document.rules()));

    assertThat(document.skipped()).containsExactly("intentions", "namespace", "operator");
    assertThat(user.allows(Access.READ, Resource.QUERY, "geo-db")).isTrue();
    assertThat(user.allows(Access.WRITE, Resource.QUERY, "geo-db")).isFalse();
  }

  @Test
  void documentThatMayHideADenialIsRejected() {
    Map<Object, String> cases =
        Map.of(
            Map.of("servce", Map.of("a", Map.of("policy", "deny"))), "unknown rule 'servce'",
            Map.of("service", Map.of("a", Map.of("policy", "denied"))), "has the policy 'denied'",
            Map.of("service", Map.of("a", Map.of("policy", "list"))), "has the policy 'list'",
            Map.of("service", Map.of("a", Map.of())), "needs policy",
            Map.of("service", Map.of("policy", "deny")), "is not a rule",
            Map.of("key", Map.of("a", Map.of("sentinel", Map.of()))), "unsupported field",
            Map.of("namespace", Map.of("default", Map.of())), "top level",
            Map.of("namespace_prefix", Map.of("", Map.of())), "top level");

    cases.forEach((document, message) ->
        assertThatThrownBy(() -> PolicyDocument.read(document)).hasMessageContaining(message));
  }

  @Test
  void storedRuleOfALaterReleaseIsRejected() {
    assertThatThrownBy(() -> Policy.parse("service read a\nfuture deny a"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static Identity userWith(Policy policy) {
    return new Identity("app", Role.WRITE, true, null, policy);
  }
}
