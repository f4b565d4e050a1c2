package io.skerry.proto.annotation;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares how a record component appears in JSON, where its type does not say so. Every 64-bit
/// ID, user or group ID and mode needs it.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface JsonAs {
  JsonFormat value();
}
