package io.skerry.client.internal.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.skerry.client.FileSystem;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.spi.ChangeLog;
import io.skerry.proto.annotation.Route;
import io.skerry.proto.annotation.Routed;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RoutingDeclarationsTest {
  private static final String SCOPES =
      "(java.util.List<)?[\\w.]+[.](String|FileStatus|TrashedFile|ShareStatus)>?";

  interface Undeclared {
    void create(String path);

    @Routed(Route.NAMESPACE)
    void delete(long id);
  }

  interface Parent {
    @Routed(Route.PART)
    Undeclared child();
  }

  /// An extension is found by its other declarations; one without any fails at its first call.
  @Test
  void everyMethodOfARoutedInterfaceDeclaresItsRoute() {
    List<Class<?>> routed =
        new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.skerry.client")
                .stream()
                .filter(
                    it -> it.getMethods().stream().anyMatch(m -> m.isAnnotatedWith(Routed.class)))
                .<Class<?>>map(JavaClass::reflect)
                .toList();
    assertTrue(routed.containsAll(List.of(FileSystem.class, ClusterAdmin.class, ChangeLog.class)));
    assertEquals(List.of(), faults(routed));
  }

  @Test
  void missingAndImpossibleDeclarationsAreFound() {
    assertEquals(
        List.of("Undeclared.create lacks @Routed", "Undeclared.delete has no namespace"),
        faults(List.of(Parent.class)));
  }

  private static List<String> faults(List<Class<?>> roots) {
    Set<Class<?>> seen = new HashSet<>(roots);
    Deque<Class<?>> pending = new ArrayDeque<>(roots);
    List<String> faults = new ArrayList<>();
    while (!pending.isEmpty()) {
      for (Method method : pending.remove().getMethods()) {
        String name = method.getDeclaringClass().getSimpleName() + "." + method.getName();
        Routed routed = method.getAnnotation(Routed.class);
        if (routed == null) {
          if (Modifier.isAbstract(method.getModifiers())) {
            faults.add(name + " lacks @Routed");
          }
        } else if (routed.value() == Route.PART && seen.add(method.getReturnType())) {
          pending.add(method.getReturnType());
        } else if (routed.value() == Route.NAMESPACE
            && !method.getGenericParameterTypes()[0].getTypeName().matches(SCOPES)) {
          faults.add(name + " has no namespace");
        }
      }
    }
    return faults.stream().sorted().toList();
  }
}
