package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Holds the walls: the rules of CONTRIBUTING that a machine can check, over all modules.
///
/// That each rule can fail is the matter of the tests beside this one.
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // reads all files once
class ArchitectureTest {
  private final Repository house = Repository.find();
  private final List<SourceText> sources = house.sources();
  private final List<Bytecode> classes = house.classes();

  @Test
  void everyMainSourceIsCompiledAndEveryRoomHasItsSign() {
    assertThat(house.modules()).contains("core", "cli");
    assertThat(sources).isNotEmpty();
    assertTidy(PackageRules.check(sources, classes));
  }

  @Test
  void everySourceKeepsItsShape() {
    assertTidy(sources.stream().flatMap(s -> SourceRules.check(s).stream()).toList());
  }

  @Test
  void nobodyTouchesWhatItsRoomMayNot() {
    assertTidy(classes.stream().flatMap(c -> ClassRules.check(c).stream()).toList());
  }

  @Test
  void thePackagesUseEachOtherAsListed() {
    var allowed = Repository.read(house.root().resolve(PackageDependencies.LIST)).lines().toList();
    assertTidy(PackageDependencies.check(classes, allowed));
  }

  @Test
  void everyFileHasANameThatAnySystemTakes() {
    assertThat(house.files()).contains("verdigris");
    assertTidy(FileNameRules.check(house.files()));
  }

  private static void assertTidy(List<Finding> findings) {
    if (!findings.isEmpty()) {
      fail(findings.size() + " untidy:\n" + Finding.list(findings));
    }
  }
}
