package dev.verdigris.discovery.consulapi.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Replay a random case with `-Dverdigris.filter.seed=N -Dverdigris.filter.seeds=1`.
@Timeout(120)
class FilterTest {
  private static final long FIRST_SEED = Long.getLong("verdigris.filter.seed", 0);
  private static final int SEEDS = Integer.getInteger("verdigris.filter.seeds", 10_000);

  private record Item(String name, long port, List<String> tags, Map<String, String> meta) {}

  private static final ObjectType<Item> FLAT =
      new ObjectType<Item>()
          .string("Name", Item::name)
          .integer("Port", Item::port)
          .field("Up", JsonType.BOOLEAN, item -> item.port() > 0)
          .field("Tags", JsonType.listOf(JsonType.STRING), Item::tags)
          .field("Meta", JsonType.mapOf(JsonType.STRING), Item::meta);
  private static final Item OTHER = new Item("", 0, List.of(), Map.of());
  private static final ObjectType<Item> TYPE =
      FLAT.field("Parts", JsonType.listOf(FLAT), item -> List.of(item, OTHER))
          .field("ByKey", JsonType.mapOf(FLAT), item -> Map.of("a.b", item));
  private static final Item ITEM =
      new Item("web-1", 80, List.of("v1", "and"), Map.of("v", "2", "a b", "\"é\n"));

  private static boolean matches(String filter) throws FilterException {
    return Filter.compile(filter, TYPE).test(ITEM);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Name == web-1                                | true
          Name=="WEB-1"                                | false
          Name != `web-1`                              | false
          Port == "80" and Up == true                  | true
          Port != -1                                   | true
          eb in Name                                   | true
          Name not contains eb                         | false
          v1 in Tags and v not in Tags                 | true
          "and" in Tags                                | true
          Tags is not empty and Name is not empty      | true
          Meta is empty                                | false
          v in Meta and Meta.v == 2                    | true
          Meta["a b"] == "\\"\\u00e9\\n"               | true
          ByKey["a.b"].Meta["v"] == 2                  | true
          Meta.none == ""                              | false
          Meta.none != "" and Meta.none is empty       | true
          Meta.none matches ".*"                       | false
          x not in Meta.none                           | true
          Name matches `^\\w{3}-\\d$`                  | true
          Name not matches "b-"                        | false
          Parts.Port == 80 and Parts.Port != 80        | true
          not Parts.Port == 80                         | false
          Port == 80 or Port == 1 and Port == 2        | true
          (Port == 80 or Port == 1) and Port == 2      | false
          not Port == 1 and Port == 2                  | false
          """)
  void evaluatesExpression(String filter, boolean expected) throws FilterException {
    assertThat(matches(filter)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name == x                   | must start with one of Name, Port
          Parts.Nothing == x          | must continue after Parts with one of Name
          Name.Length == 1            | continues after Name
          Port > 1                    | at position 6, but found ">"
          Port == x                   | is an integer
          Port is empty               | is an integer
          Up == yes                   | is a boolean
          Tags == v1                  | is a list
          Meta matches x              | is a map
          x in Parts                  | must continue after Parts
          Meta[v] == 2                | a quoted key
          Meta. == 2                  | a selector
          Name == "x                  | no closing
          Name matches "\\d"          | backticks
          Name matches "("            | is invalid
          (Port == 1                  | expected )
          Port == 1 Port == 2         | or the end of the filter
          Port == 1 and               | found the end of the filter
          """)
  void rejectsInvalidExpression(String filter, String message) {
    assertThatThrownBy(() -> matches(filter))
        .isInstanceOf(FilterException.class)
        .hasMessageContaining(message);
  }

  @Test
  void limitsLengthAndDepth() throws FilterException {
    int depth = Filter.DEPTH_MAX;
    assertThat(matches("(".repeat(depth) + "Port == 80" + ")".repeat(depth))).isTrue();
    assertThatThrownBy(() -> matches("(".repeat(4000))).hasMessageContaining("levels deep");
    assertThatThrownBy(() -> matches("not ".repeat(1000))).hasMessageContaining("levels deep");
    assertThatThrownBy(() -> matches("Name == " + "x".repeat(Filter.LENGTH_MAX)))
        .hasMessageContaining("the limit is 4096");
  }

  @Test
  void limitsTheSizeOfRegularExpressions() throws FilterException {
    assertThat(matches("Name not matches `[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`")).isTrue();
    for (String filter :
        List.of(
            "Name matches `(((a{1000}){1000}){1000}){1000}`",
            "Name matches `(((a{0,1000}){999,}){1,1000}){1000}`",
            "Name matches `a{1000}\\Q\\E{1000}\\Q\\E{1000}\\Q\\E{1000}`",
            "Name matches `a{600}` or Name matches `b{600}`")) {
      assertThatThrownBy(() -> matches(filter)).as(filter).hasMessageContaining("too complex");
    }
    assertThatThrownBy(() -> matches("Name matches " + "a".repeat(257)))
        .hasMessageContaining("the limit is 256");
  }

  @Test
  void matchesWithoutBacktracking() throws FilterException {
    var item = new Item("a".repeat(4096) + "!", 0, List.of(), Map.of());
    assertThat(Filter.compile("Name matches `^(.*a){20}$`", TYPE).test(item)).isFalse();
  }

  private record Generated(String text, boolean value, int precedence) {
    String within(int outerPrecedence) {
      return precedence < outerPrecedence ? "(" + text + ")" : text;
    }
  }

  private static Generated generate(SplittableRandom random, int depth) {
    int kind = depth == 0 ? 3 : random.nextInt(4);
    if (kind == 3) {
      List<String> trueOnes =
          List.of("Port == 80", "v1 in Tags", "Meta[\"v\"] matches `^[0-9]{1,2}(a|b)*`");
      List<String> falseOnes = List.of("Name is empty", "Parts.Name == \"\\t\"", "v not in Meta");
      boolean value = random.nextBoolean();
      return new Generated((value ? trueOnes : falseOnes).get(random.nextInt(3)), value, 3);
    }
    Generated left = generate(random, depth - 1);
    if (kind == 2) {
      return new Generated("not " + left.within(2), !left.value(), 2);
    }
    Generated right = generate(random, depth - 1);
    return kind == 1
        ? new Generated(
            left.within(1) + " and " + right.within(1), left.value() && right.value(), 1)
        : new Generated(left.text() + " or " + right.text(), left.value() || right.value(), 0);
  }

  @Test
  void randomExpressionHasTheValueOfItsTree() throws FilterException {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS / 5 + 1; seed++) {
      Generated filter = generate(new SplittableRandom(seed), 4);
      assertThat(matches(filter.text())).as("seed %d: %s", seed, filter).isEqualTo(filter.value());
    }
  }

  @Test
  void mutatedExpressionCompilesOrIsRejected() {
    String alphabet = "()[]{}\"`\\.,=!*+?|^$-: \u0000\ud83duQEpi019anotin";
    int rejected = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      var random = new SplittableRandom(seed);
      var text = new StringBuilder(generate(random, 2).text());
      for (int edits = 1 + random.nextInt(3); edits > 0 && !text.isEmpty(); edits--) {
        int at = random.nextInt(text.length());
        switch (random.nextInt(4)) {
          case 0 -> text.deleteCharAt(at);
          case 1 -> text.setLength(at);
          case 2 -> text.insert(at, text.substring(random.nextInt(at + 1), at));
          default -> text.insert(at, alphabet.charAt(random.nextInt(alphabet.length())));
        }
      }
      try {
        matches(text.toString());
      } catch (FilterException _) {
        rejected++;
      } catch (RuntimeException failure) {
        throw new AssertionError("seed " + seed + ": " + text, failure);
      }
    }
    assertThat(rejected).as("rejected cases").isBetween(SEEDS / 2, SEEDS - SEEDS / 50);
  }
}
