package dev.funes.ci;

import java.io.IOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The tests of one module, with their tags and the methods that they may call. Calls are followed
 * through the module's test classes only, and overloads count as one method.
 */
public final class CompiledTests {
  /** Calls have the form {@code java/lang/Thread.start}. */
  public record TestMethod(String name, Set<String> tags, Set<String> calls) {}

  private final Map<String, ClassModel> classes = new TreeMap<>();
  private final Map<String, Set<String>> directCalls = new HashMap<>();

  /** Reads the class files below a directory, if it exists. */
  public CompiledTests(Path directory) throws IOException {
    try (Stream<Path> files = Files.exists(directory) ? Files.walk(directory) : Stream.empty()) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        ClassModel type = ClassFile.of().parse(file);
        classes.put(nameOf(type), type);
        type.methods().forEach(method -> addCalls(type, method));
      }
    }
  }

  private void addCalls(ClassModel type, MethodModel method) {
    Set<String> calls = callsOf(nameOf(type) + "." + method.methodName());
    for (CodeElement element : method.code().map(CodeModel::elementList).orElse(List.of())) {
      if (element instanceof InvokeInstruction call) {
        calls.add(nameOf(call.method()));
      } else if (element instanceof InvokeDynamicInstruction lambda) {
        for (var argument : lambda.invokedynamic().bootstrap().arguments()) {
          if (argument instanceof MethodHandleEntry handle) {
            calls.add(nameOf(handle.reference()));
          }
        }
      }
    }
    // JUnit runs these for a test class or an extension that has been created.
    if (method.methodName().stringValue().matches("<clinit>|before(All|Each)")
        || isAnnotated(method, "Before(All|Each)")) {
      callsOf(nameOf(type) + ".<init>").add(nameOf(type) + "." + method.methodName());
    }
  }

  private Set<String> callsOf(String method) {
    return directCalls.computeIfAbsent(method, _ -> new HashSet<>());
  }

  public List<TestMethod> tests() {
    List<TestMethod> tests = new ArrayList<>();
    for (ClassModel type : classes.values()) {
      if ((type.flags().flagsMask() & ClassFile.ACC_ABSTRACT) == 0) {
        withSuperclasses(type)
            .flatMap(each -> each.methods().stream())
            .filter(method -> isAnnotated(method, "(Parameterized|Repeated)?Test(Factory)?"))
            .forEach(method -> tests.add(describe(type, method)));
      }
    }
    return tests;
  }

  private TestMethod describe(ClassModel type, MethodModel method) {
    Set<String> tags = new HashSet<>();
    Set<String> calls = new HashSet<>();
    addTags(method, tags);
    follow(nameOf(method.parent().orElseThrow()) + "." + method.methodName(), calls);
    ClassModel outermost = classes.getOrDefault(nameOf(type).replaceFirst("\\$.*", ""), type);
    for (ClassModel each : List.of(type, outermost)) {
      withSuperclasses(each).forEach(tagged -> addTags(tagged, tags));
      follow(nameOf(each) + ".<init>", calls);
    }
    return new TestMethod(nameOf(type) + "#" + method.methodName(), tags, calls);
  }

  private Stream<ClassModel> withSuperclasses(ClassModel type) {
    ClassModel parent = classes.get(type.superclass().orElseThrow().asInternalName());
    return parent == null
        ? Stream.of(type)
        : Stream.concat(Stream.of(type), withSuperclasses(parent));
  }

  private void follow(String method, Set<String> reached) {
    if (reached.add(method)) {
      directCalls.getOrDefault(method, Set.of()).forEach(callee -> follow(callee, reached));
    }
  }

  private static void addTags(AttributedElement element, Set<String> tags) {
    annotations(element, "Tags?").flatMap(CompiledTests::tagNames).forEach(tags::add);
  }

  private static Stream<String> tagNames(Annotation tag) {
    AnnotationValue value = tag.elements().getFirst().value();
    return value instanceof AnnotationValue.OfArray repeated
        ? repeated.values().stream()
            .flatMap(each -> tagNames(((AnnotationValue.OfAnnotation) each).annotation()))
        : Stream.of(((AnnotationValue.OfString) value).stringValue());
  }

  private static boolean isAnnotated(MethodModel method, String namePattern) {
    return annotations(method, namePattern).findAny().isPresent();
  }

  private static Stream<Annotation> annotations(AttributedElement element, String namePattern) {
    return element.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
        .flatMap(attribute -> attribute.annotations().stream())
        .filter(annotation -> annotation.classSymbol().displayName().matches(namePattern));
  }

  private static String nameOf(ClassModel type) {
    return type.thisClass().asInternalName();
  }

  private static String nameOf(MemberRefEntry member) {
    return member.owner().asInternalName() + "." + member.name();
  }
}
