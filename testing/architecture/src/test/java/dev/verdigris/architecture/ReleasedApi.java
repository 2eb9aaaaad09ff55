package dev.verdigris.architecture;

import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Checks that every member of the released Java API still exists and is public.
final class ReleasedApi {
  static final String LIST = "testing/architecture/src/test/resources/released-api.txt";

  private ReleasedApi() {}

  /// @param released lines of the form `class member descriptor`, and comments that start with `#`
  static List<Finding> check(List<Bytecode> classes, List<String> released) {
    var present = new HashSet<String>();
    for (Bytecode type : classes) {
      if (type.model().flags().has(AccessFlag.PUBLIC)) {
        type.model().methods().stream()
            .filter(method -> method.flags().has(AccessFlag.PUBLIC))
            .forEach(method ->
                present.add(type.name() + " " + method.methodName() + " " + method.methodType()));
        type.model().fields().stream()
            .filter(field -> field.flags().has(AccessFlag.PUBLIC))
            .forEach(field ->
                present.add(type.name() + " " + field.fieldName() + " " + field.fieldType()));
      }
    }
    var findings = new ArrayList<Finding>();
    for (int i = 0; i < released.size(); i++) {
      String member = released.get(i);
      if (!member.startsWith("#") && !present.contains(member)) {
        findings.add(
            new Finding(
                LIST,
                i + 1,
                member + " was released and is now missing; restore and deprecate it."));
      }
    }
    return findings;
  }
}
