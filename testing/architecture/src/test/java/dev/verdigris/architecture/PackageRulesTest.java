package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackageRulesTest {
  private static final String PACKAGE = "core/src/main/java/dev/verdigris/swim/";
  private static final SourceText PACKAGE_INFO = SourceText.of(PACKAGE + "package-info.java", "");
  private static final SourceText PLANTED = SourceText.of(PACKAGE + "Planted.java", "");
  private static final Bytecode COMPILED =
      ClassRulesTest.fieldOf("core", "swim", "java/lang/String");

  @Test
  void acceptsCompiledSourceInDocumentedPackage() {
    assertThat(PackageRules.check(List.of(PACKAGE_INFO, PLANTED), List.of(COMPILED))).isEmpty();
  }

  @Test
  void reportsUndocumentedPackage() {
    assertThat(PackageRules.check(List.of(PLANTED), List.of(COMPILED)))
        .singleElement()
        .asString()
        .contains("add " + PACKAGE + "package-info.java");
  }

  @Test
  void reportsSourceThatWasNotCompiled() {
    assertThat(PackageRules.check(List.of(PACKAGE_INFO, PLANTED), List.of()))
        .singleElement()
        .asString()
        .startsWith(PACKAGE + "Planted.java:1: this file was not compiled");
  }

  @Test
  void ignoresClassWhoseSourceWasDeleted(@TempDir Path root) throws Exception {
    Files.writeString(root.resolve("pom.xml"), "<module>core</module>");
    var directory = Files.createDirectories(root.resolve("core/target/classes/dev/verdigris/swim"));
    Files.write(
        directory.resolve("Planted.class"),
        ClassFile.of().build(ClassDesc.of("dev.verdigris.swim.Planted"), _ -> {}));
    assertThat(Repository.at(root).classes()).isEmpty();
    Files.createDirectories(root.resolve(PACKAGE));
    Files.writeString(root.resolve(PACKAGE + "Planted.java"), "class Planted {}");
    assertThat(Repository.at(root).classes()).hasSize(1);
    assertThat(Repository.at(root).sources()).hasSize(1);
  }
}
