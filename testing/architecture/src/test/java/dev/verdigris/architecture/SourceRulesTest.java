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

  @Test
  void reportsFileOnlyAboveLineLimit() {
    assertThat(main("\n".repeat(900))).isEmpty();
    assertThat(main("\n".repeat(901))).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "void m() throws A, B {",
        "A(int x) {",
        "static {",
        "<T> List<T> m(@P({1, 2}) T t) {",
        "@X(a = 1, b = {2, 3})\n void m(char c) {",
        "record R(int x) { R {",
        "enum E { ONE(1) { void m() {",
        "Runnable r = new Runnable() { }; void m() {"
      })
  void reportsMethodOnlyAboveLineLimit(String head) {
    int headLines = (int) head.lines().count();
    int open = head.chars().map(c -> c == '{' ? 1 : c == '}' ? -1 : 0).sum();
    String closing = "\n}" + "}".repeat(open);
    String body = "\n x('}', \"{\"); // {".repeat(119 - headLines);
    assertThat(main("class A {\n" + head + body + closing)).isEmpty();
    assertThat(main("class A {\n" + head + "\n" + body + closing))
        .singleElement()
        .hasToString("core/src/main/java/A.java:2: 121 lines; a method has at most 120.");
  }

  @Test
  void doesNotTreatLongInitializerOrTypeAsMethod() {
    assertThat(main("class A { int[] x = {" + "\n1,".repeat(130) + "}; }")).isEmpty();
    assertThat(main("class A { record B(int x) {" + "\nint y;".repeat(130) + "} }")).isEmpty();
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
