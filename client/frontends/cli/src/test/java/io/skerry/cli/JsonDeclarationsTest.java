package io.skerry.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.skerry.client.FileStatus;
import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.annotation.JsonFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks the records that the command line and the console can write as JSON.
final class JsonDeclarationsTest {
  private static final String FRONT_ENDS = "io.skerry.(cli|console)(\\..*)?";
  private static final String LIBRARIES =
      "io.skerry.(client(.admin|.auth)?|proto.(types|health)|transfer.(restore|undo)|sync(.folder)?"
          + "|mirror|(provision|syncdaemon|localcluster).*)";

  /// Types and names that suggest an ID or a mode.
  private static final String SUSPECT =
      "long (id|inode|parent|instance|incarnation|timeline|session|.*(Id|Inode))|int"
          + " (uid|gid|mode)";

  private record Sample(long id, @JsonAs(JsonFormat.TEXT) long inode, long size, int mode) {}

  @Test
  void everyIdAndModeDeclaresItsFormat() {
    List<Class<?>> records =
        new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(
                    it -> !it.matches(Pattern.compile(".*/(rpc|stored|internal|fuse|s3)/.*")))
                .importPackages("io.skerry")
                .stream()
                .filter(it -> it.isRecord() && isWritten(it))
                .<Class<?>>map(JavaClass::reflect)
                .toList();
    assertTrue(records.contains(FileStatus.class));
    assertEquals(List.of(), records.stream().flatMap(JsonDeclarationsTest::undeclared).toList());
  }

  @Test
  void missingDeclarationsAreFound() {
    assertEquals(List.of("Sample.id", "Sample.mode"), undeclared(Sample.class).toList());
  }

  private static boolean isWritten(JavaClass type) {
    return type.getPackageName().matches(FRONT_ENDS)
        || (type.getPackageName().matches(LIBRARIES)
            && type.getModifiers().contains(JavaModifier.PUBLIC));
  }

  private static Stream<String> undeclared(Class<?> type) {
    return Stream.of(type.getRecordComponents())
        .filter(it -> (it.getType() + " " + it.getName()).matches(SUSPECT))
        .filter(it -> !it.isAnnotationPresent(JsonAs.class))
        .map(it -> type.getSimpleName() + "." + it.getName());
  }
}
