package dev.verdigris.architecture;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;

/// The classes and members that one compiled class refers to. They are read from its constant pool,
/// so calls, method references, field types and type arguments are all included.
///
/// @param module the directory of its Maven module, relative to the repository root
/// @param file its source file, relative to the repository root
/// @param name its internal name, with slashes
/// @param classes the internal names of all referenced classes, sorted
record Bytecode(String module, String file, String name, Set<String> classes, ClassModel model) {
  /// A method or field of another class.
  record Member(String owner, String name, String descriptor) {}

  /// Class names occur alone (`a/b/C`) and in descriptors and signatures (`La/b/C;`, `La/b/C<`).
  private static final Pattern CLASS_NAME = Pattern.compile("(?:\\w+/)+[\\w$]+");

  private static final Pattern IN_DESCRIPTOR = Pattern.compile("L((?:\\w+/)+[\\w$]+)[;<]");

  static Bytecode of(String module, byte[] bytes) {
    var model = ClassFile.of().parse(bytes);
    String name = model.thisClass().asInternalName();
    String source =
        model
            .findAttribute(Attributes.sourceFile())
            .map(attribute -> attribute.sourceFile().stringValue())
            .orElse(name.substring(name.lastIndexOf('/') + 1) + ".java");
    String directory = name.substring(0, name.lastIndexOf('/') + 1);
    return new Bytecode(
        module, module + "/src/main/java/" + directory + source, name, classesIn(model), model);
  }

  /// The package of this class, without `dev.verdigris.`.
  String packageName() {
    return packageOf(name);
  }

  static String packageOf(String className) {
    return className
        .substring(0, className.lastIndexOf('/'))
        .replaceFirst("^dev/verdigris/?", "")
        .replace('/', '.');
  }

  private static Set<String> classesIn(ClassModel model) {
    var literals = new HashSet<Utf8Entry>();
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof StringEntry literal) {
        literals.add(literal.utf8());
      }
    }
    var classes = new TreeSet<String>();
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof Utf8Entry text && !literals.contains(text)) {
        collect(text.stringValue(), classes);
      }
    }
    return classes;
  }

  private static void collect(String text, Set<String> classes) {
    if (CLASS_NAME.matcher(text).matches()) {
      classes.add(text);
    }
    var referenced = IN_DESCRIPTOR.matcher(text);
    while (referenced.find()) {
      classes.add(referenced.group(1));
    }
  }

  /// Returns every referenced method and field, including those of this class.
  List<Member> members() {
    return StreamSupport.stream(model.constantPool().spliterator(), false)
        .filter(MemberRefEntry.class::isInstance)
        .map(entry -> member((MemberRefEntry) entry))
        .toList();
  }

  private static Member member(MemberRefEntry entry) {
    return new Member(
        entry.owner().asInternalName(), entry.name().stringValue(), entry.type().stringValue());
  }

  /// Returns the first line with an instruction that uses a matching member, or 1 if there is none,
  /// as when a class is used only as a type.
  int lineOf(Predicate<Member> wanted) {
    return model.methods().stream()
        .flatMap(method -> method.code().stream())
        .mapToInt(code -> lineOf(code, wanted))
        .filter(line -> line > 0)
        .min()
        .orElse(1);
  }

  private static int lineOf(CodeModel code, Predicate<Member> wanted) {
    int line = 0;
    for (CodeElement element : code) {
      boolean found =
          switch (element) {
            case LineNumber number -> {
              line = number.line();
              yield false;
            }
            case InvokeInstruction invoke -> wanted.test(member(invoke.method()));
            case FieldInstruction field -> wanted.test(member(field.field()));
            default -> false;
          };
      if (found) {
        return line;
      }
    }
    return 0;
  }
}
