package io.skerry.daemon.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares a record component as a configuration key. Values use the syntax of the file.
///
/// A component without this annotation must be a record: a section whose keys are named
/// `section.key`.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Key {
  /// The description for templates and the reference page.
  String doc() default "";

  /// A key without a default is required, unless its type is `Optional`.
  String defaultValue() default "";

  /// The inclusive lower bound of a number, duration or size.
  String min() default "";

  /// The inclusive upper bound; requires {@link #min}.
  String max() default "";

  /// Whether all metadata servers must agree on the value. A joining server inherits it.
  boolean clusterWide() default false;
}
