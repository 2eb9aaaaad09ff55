package dev.verdigris.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
  private static final String STRING = "<% let s = \"\"; s.pad(200000, 'x'); %>";

  private static final class Budget implements MemoryBudget {
    private long usedBytes;

    @Override
    public boolean tryResize(long fromBytes, long toBytes) {
      boolean fits = usedBytes + toBytes - fromBytes <= bytesMax();
      usedBytes += fits ? toBytes - fromBytes : 0;
      return fits;
    }

    @Override
    public long bytesMax() {
      return 4 << 20;
    }

    @Override
    public String advice() {
      return "raise it";
    }
  }

  private final Budget budget = new Budget();

  private String run(String template) {
    try (var memory = new MemoryAccount(budget)) {
      return Script.parse(template).run(_ -> null, Limits.DEFAULT, memory, _ -> {});
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "let a = []; for i in 0..100 { a.push(s + i) }",
        "let a = []; a.pad(100, s)",
        "range(0, 100, 1).map(|i| s + i).len()",
        "let a = [1]; for i in 0..20 { a = [a, a] }",
        "let m = #{}; for i in 0..100 { m[s + i] = 1 }",
        "fn f(t, n) { if n > 0 { f(t + n, n - 1) } } f(s, 50)",
        "s.replace(\"x\", s)",
        "s.chars()",
        "s.split(\"x\")",
        "range(0, 100, 1).join(s)",
        "try { for i in 0..100 { %><%= s %><% } } catch { }"
      })
  void scriptThatOutgrowsTheBudgetFailsAndReleasesIt(String code) {
    assertThatThrownBy(() -> run(STRING + "<% " + code + " %>"))
        .hasMessageContaining("exceeded the memory budget of 4 MiB");
    assertThat(budget.usedBytes).isZero();
  }

  @Test
  void garbageDoesNotCount() {
    assertThat(
            run(
                STRING
                    + "<% let n = 0; for i in 0..100 { let t = s + i; n += 1 } %>"
                    + "<%= range(0, 100, 1).reduce(|t, i| s + i).len() + n %>"))
        .isEqualTo("200102");
  }

  @Test
  void smallScriptRunsWhileOthersHoldTheWholeBudget() {
    budget.usedBytes = budget.bytesMax();

    assertThat(run(STRING + "<%= s.len() %>")).isEqualTo("200000");
  }
}
