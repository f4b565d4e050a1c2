package io.skerry.testkit.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/// Skips a test class, before any cluster is started, if the machine lacks a prerequisite. Use this
/// instead of an assumption in `@BeforeAll`, which Surefire does not report as a skip.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(Requires.Condition.class)
public @interface Requires {
  /// The prerequisites, all of which must be present.
  Feature[] value();

  /// See the methods of [Prerequisites].
  enum Feature {
    ROOT,
    LOOP_DEVICES,
    BROWSER,
    FUSE,
    FAKETIME,
    PROMTOOL,
    MINIO,
    CURL,
    ATTRIBUTE_TOOLS
  }

  /// Evaluates the annotation.
  final class Condition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      try {
        context
            .getElement()
            .map(element -> element.getAnnotation(Requires.class))
            .ifPresent(requires -> List.of(requires.value()).forEach(Condition::check));
        return ConditionEvaluationResult.enabled("all prerequisites are present");
      } catch (TestAbortedException e) {
        return ConditionEvaluationResult.disabled(e.getMessage());
      }
    }

    private static void check(Feature feature) {
      switch (feature) {
        case ROOT -> Prerequisites.root();
        case LOOP_DEVICES -> Prerequisites.loopDevices();
        case BROWSER -> Prerequisites.programs("chromium", "chromedriver");
        case FUSE -> Prerequisites.fuse();
        case PROMTOOL -> Prerequisites.programs("promtool");
        case CURL -> Prerequisites.programs("curl");
        case MINIO -> Prerequisites.programs("minio");
        case FAKETIME -> Prerequisites.programs("faketime");
        case ATTRIBUTE_TOOLS -> Prerequisites.programs("getfacl", "setfacl", "setfattr", "setpriv");
      }
    }
  }
}
