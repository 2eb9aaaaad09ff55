package dev.verdigris.healthprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.healthprotocol.HostEvidence.Host;
import dev.verdigris.healthprotocol.HostEvidence.Row;
import dev.verdigris.healthprotocol.HostEvidence.Support;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Compares the policy with the decision tables of the design page.
class VerdictPolicyTest {
  private static final Path PAGE = Path.of("../../docs/design/health.md");

  private static final List<String> FACTS =
      List.of(
          "down",
          "cut off",
          "may recover",
          "fails sweep",
          "peers probe",
          "was last known",
          "fails remote probes",
          "fails local tests");

  @Test
  void everyCombinationOfFactsIsJudgedAsDocumented() throws IOException {
    var health = new Table("### Step 1");
    var reachability = new Table("### Step 2");
    var owner = new Table("### Step 3");

    for (Support support : Support.values()) {
      for (Set<String> facts : combinations()) {
        OwnerStatus status = judge(facts, support);

        facts.add(support.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        String verdict = health.decide(facts);
        if (verdict.equals("SUPERVISED") || verdict.equals("UNSUPERVISED")) {
          verdict = reachability.decide(facts).replace("unchanged", verdict);
        }
        if (verdict.equals("LAST_KNOWN")) {
          facts.add("has a last known instance");
        }
        if (verdict.equals("UNSUPERVISED") || verdict.equals("UNREACHABLE_FROM_HERE")) {
          facts.add("has an instance that peers reach");
        }
        assertThat(status.verdictOf("web").name()).as("verdict if %s", facts).isEqualTo(verdict);
        assertThat(status.liveness().name())
            .as("owner if %s", facts)
            .isEqualTo(owner.decide(facts));
      }
    }
    for (Table table : List.of(health, reachability, owner)) {
      assertThat(table.applied).as("lines that ever apply").containsAll(table.lines);
    }
  }

  @Test
  void instanceWithoutARowDependsOnlyOnWhetherItsOwnerIsDown() {
    for (Support support : Support.values()) {
      for (Set<String> facts : combinations()) {
        assertThat(judge(facts, support).verdictOf("other"))
            .as("beside an instance that is %s, if %s", support, facts)
            .isEqualTo(facts.contains("down") ? Verdict.DROPPED : Verdict.SUPERVISED);
      }
    }
  }

  @Test
  void suspicionAloneChangesNoStatus() {
    assertThat(judge(Set.of("peers probe"), Support.KEPT)).isEqualTo(OwnerStatus.UP);
  }

  @Test
  void ownerHasFailedForTheCatalogIfOnlyItsHostResponds() {
    OwnerStatus status = OwnerStatus.down(Map.of(InstanceDirectory.HOST, Verdict.UNSUPERVISED));

    assertThat(status.liveness()).isEqualTo(NodeLiveness.UNSUPERVISED);
    assertThat(status.withoutHost()).isEqualTo(OwnerStatus.FAILED);
  }

  /// Judges an owner with the instances `web`, which has a row, and `other`.
  private static OwnerStatus judge(Set<String> facts, Support support) {
    var host =
        new Host(
            facts.contains("down"),
            facts.contains("cut off"),
            facts.contains("may recover"),
            facts.contains("fails sweep"),
            facts.contains("peers probe"));
    var row =
        new Row(
            support,
            facts.contains("was last known"),
            facts.contains("fails remote probes"),
            facts.contains("fails local tests"));
    return VerdictPolicy.judge(new HostEvidence(host, Set.of("web", "other"), Map.of("web", row)));
  }

  private static List<Set<String>> combinations() {
    var all = new ArrayList<Set<String>>();
    all.add(new HashSet<>());
    for (String fact : FACTS) {
      for (Set<String> without : List.copyOf(all)) {
        var with = new HashSet<>(without);
        with.add(fact);
        all.add(with);
      }
    }
    return all;
  }

  private record Line(List<String> conditions, String result) {
    static Line parse(String markdown) {
      String[] cells = markdown.replace("`", "").split("\\|", -1);
      return new Line(List.of(cells[1].strip().split(", ", -1)), cells[2].strip());
    }

    boolean matches(Set<String> facts) {
      return conditions.stream().allMatch(condition -> holds(condition, facts));
    }

    private static boolean holds(String condition, Set<String> facts) {
      return condition.startsWith("not ")
          ? !facts.contains(condition.substring("not ".length()))
          : condition.equals("otherwise") || facts.contains(condition);
    }
  }

  /// The first table after a heading.
  private static final class Table {
    final List<Line> lines;
    final Set<Line> applied = new HashSet<>();

    Table(String heading) throws IOException {
      lines =
          Files.readAllLines(PAGE).stream()
              .dropWhile(line -> !line.startsWith(heading))
              .dropWhile(line -> !line.startsWith("|---"))
              .skip(1)
              .takeWhile(line -> line.startsWith("|"))
              .map(Line::parse)
              .toList();
      assertThat(lines).as("the table after '%s' in %s", heading, PAGE).isNotEmpty();
    }

    String decide(Set<String> facts) {
      Line first = lines.stream().filter(line -> line.matches(facts)).findFirst().orElseThrow();
      applied.add(first);
      return first.result();
    }
  }
}
