package dev.verdigris.architecture;

import java.lang.reflect.AccessFlag;
import java.util.List;

/// Keeps the base module small: each of its public top-level classes needs users in two other
/// modules. Tests do not count as users.
final class BaseRules {
  static final String MODULE = "engine/base";

  private BaseRules() {}

  static List<Finding> check(List<Bytecode> classes) {
    return classes.stream()
        .filter(type -> type.module().equals(MODULE) && isPublicTopLevel(type))
        .filter(type -> countModulesUsing(type, classes) < 2)
        .map(type ->
            new Finding(
                type.file(),
                1,
                "fewer than two other modules use this class; move it to its user, or make it"
                    + " package-private."))
        .toList();
  }

  private static boolean isPublicTopLevel(Bytecode type) {
    return type.model().flags().has(AccessFlag.PUBLIC) && !type.name().contains("$");
  }

  private static long countModulesUsing(Bytecode type, List<Bytecode> classes) {
    return classes.stream()
        .filter(user -> user.classes().contains(type.name()))
        .map(Bytecode::module)
        .filter(module -> !module.equals(MODULE))
        .distinct()
        .count();
  }
}
