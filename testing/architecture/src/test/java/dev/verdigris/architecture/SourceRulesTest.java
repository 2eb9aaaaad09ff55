package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourceRulesTest {
  private static final String PACKAGE_INFO =
      """
      /// SWIM membership.
      ///
      /// Start with `Swim`.
      @NullMarked
      package dev.verdigris.swim;

      import org.jspecify.annotations.NullMarked;
      """;

  @Test
  void acceptsConformingSource() {
    assertThat(main("package dev.verdigris.swim;\n\nclass Swim {\n    void handle() {}\n}\n"))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TO" + "DO", "FIX" + "ME"})
  void reportsUnfinishedWorkMarkerOnlyInComments(String marker) {
    assertThat(main("class A {} // " + marker + " later")).hasSize(1);
    assertThat(main("class A { String s = \"" + marker + "\"; }")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Thread.sleep(10);", "Thread\n.sleep(10);", "TimeUnit.SECONDS.sleep(1);"})
  void reportsSleepOnlyInTests(String call) {
    assertThat(test("class A { void m() { " + call + " } }")).hasSize(1);
    assertThat(main("class A { void m() { " + call + " } }")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"@Disabled", "@Disabled(\"flaky\")", "@DisabledOnOs(X)", "@Ignore"})
  void reportsDisabledTest(String annotation) {
    assertThat(test("class A { " + annotation + " @Test void m() {} }")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"util", "utils", "swim.common", "impl", "manager.core"})
  void reportsVaguePackageName(String name) {
    assertThat(main("package dev.verdigris." + name + ";")).hasSize(1);
  }

  @Test
  void requiresCommentAndNullMarkedInPackageInfo() {
    assertThat(packageInfo(PACKAGE_INFO)).isEmpty();
    assertThat(packageInfo(PACKAGE_INFO.replace("@NullMarked\n", ""))).hasSize(1);
    assertThat(packageInfo(PACKAGE_INFO.substring(PACKAGE_INFO.indexOf('@')))).hasSize(1);
  }

  private static List<Finding> main(String text) {
    return SourceRules.check(SourceText.of("core/src/main/java/A.java", text));
  }

  private static List<Finding> test(String text) {
    return SourceRules.check(SourceText.of("core/src/test/java/A.java", text));
  }

  private static List<Finding> packageInfo(String text) {
    return SourceRules.check(SourceText.of("core/src/main/java/package-info.java", text));
  }
}
