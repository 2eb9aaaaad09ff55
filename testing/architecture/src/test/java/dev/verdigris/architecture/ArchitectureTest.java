package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Checks all modules against the rules of CONTRIBUTING.md that a program can check. The other
/// tests in this package show that each rule can fail.
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // reads all files only once
class ArchitectureTest {
  private final Repository repository = Repository.find();
  private final List<SourceText> sources = repository.sources();
  private final List<Bytecode> classes = repository.classes();

  @Test
  void everyMainSourceIsCompiledAndEveryPackageIsDocumented() {
    assertThat(repository.modules()).contains("engine/core", "cli");
    assertThat(sources).isNotEmpty();
    assertNoViolations(PackageRules.check(sources, classes));
  }

  @Test
  void everySourceFollowsTheConventions() {
    assertNoViolations(sources.stream().flatMap(s -> SourceRules.check(s).stream()).toList());
  }

  @Test
  void everySimulationGetsNewSeeds() {
    assertNoViolations(sources.stream().flatMap(s -> SimulationRules.check(s).stream()).toList());
  }

  @Test
  void noClassUsesAForbiddenApi() {
    assertNoViolations(classes.stream().flatMap(c -> ClassRules.check(c).stream()).toList());
  }

  @Test
  void enginePackagesHaveOnlyListedDependencies() {
    var allowed =
        Repository.read(repository.root().resolve(PackageDependencies.LIST)).lines().toList();
    assertNoViolations(PackageDependencies.check(classes, allowed));
  }

  @Test
  void packagesOfShippedModulesFormNoCycle() {
    assertNoViolations(PackageCycles.check(classes));
  }

  @Test
  void everyFileNameIsPortable() {
    assertThat(repository.files()).contains("verdigris");
    assertNoViolations(FileNameRules.check(repository.files()));
  }

  @Test
  void modulesDependOnlyOnLowerLayers() {
    assertNoViolations(LayerRules.check(classes));
  }

  @Test
  void baseContainsOnlySharedClasses() {
    assertThat(repository.modules()).contains(BaseRules.MODULE);
    assertNoViolations(BaseRules.check(classes));
  }

  @Test
  void releasedApiStillExists() {
    var released = Repository.read(repository.root().resolve(ReleasedApi.LIST)).lines().toList();
    assertThat(released).hasSizeGreaterThan(300);
    assertNoViolations(ReleasedApi.check(classes, released));
  }

  @Test
  void sourcesAndDocumentsUseStandardTerms() {
    var texts = repository.files().stream().filter(WordingRules::appliesTo).toList();
    assertThat(texts).contains("README.md", "cli/pom.xml");
    assertNoViolations(
        texts.parallelStream()
            .flatMap(file ->
                WordingRules.check(file, Repository.read(repository.root().resolve(file))).stream())
            .toList());
  }

  private static void assertNoViolations(List<Finding> findings) {
    if (!findings.isEmpty()) {
      fail(findings.size() + " rule violations:\n" + Finding.list(findings));
    }
  }
}
