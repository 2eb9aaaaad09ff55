package dev.verdigris.architecture;

import static java.lang.constant.ConstantDescs.CD_int;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReleasedApiTest {
  private static final List<Bytecode> CLASSES =
      List.of(
          Bytecode.of(
              "node",
              ClassFile.of()
                  .build(
                      ClassDesc.of("dev.verdigris.node.Api"),
                      type ->
                          type.withFlags(ClassFile.ACC_PUBLIC)
                              .withField("open", CD_int, ClassFile.ACC_PUBLIC)
                              .withField("hidden", CD_int, 0))));

  @Test
  void acceptsMemberThatIsStillPublic() {
    assertThat(ReleasedApi.check(CLASSES, List.of("# comment", "dev/verdigris/node/Api open I")))
        .isEmpty();
  }

  @Test
  void reportsMemberThatWasRemovedHiddenOrChanged() {
    var released =
        List.of(
            "dev/verdigris/node/Api gone I",
            "dev/verdigris/node/Api hidden I",
            "dev/verdigris/node/Api open J");
    assertThat(ReleasedApi.check(CLASSES, released))
        .extracting(Finding::line)
        .containsExactly(1, 2, 3);
  }
}
