package io.skerry.proto.annotation;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares which cluster receives a call once namespaces have moved to a mirror (ADR 0053). Every
/// abstract method of a routed interface needs it.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Routed {
  Route value();
}
