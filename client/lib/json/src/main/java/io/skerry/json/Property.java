package io.skerry.json;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.annotation.JsonFormat;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A record component with its JSON key and format.
record Property(String key, Method accessor, JsonFormat format) {

  private static final ClassValue<List<Property>> BY_TYPE =
      new ClassValue<>() {
        @Override
        protected List<Property> computeValue(Class<?> type) {
          List<Property> properties = new ArrayList<>();
          for (RecordComponent component : type.getRecordComponents()) {
            JsonAs declared = component.getAnnotation(JsonAs.class);
            JsonFormat format = declared == null ? JsonFormat.PLAIN : declared.value();
            if (format == JsonFormat.OMITTED) {
              continue;
            }
            Method accessor = component.getAccessor();
            accessor.setAccessible(true); // front ends keep their own records private
            properties.add(new Property(key(component), accessor, format));
          }
          return List.copyOf(properties);
        }
      };

  /// Returns the properties of a record class in the order of its components.
  static List<Property> of(Class<?> type) {
    return BY_TYPE.get(type);
  }

  private static String key(RecordComponent component) {
    boolean duration =
        component.getType() == Duration.class
            || "Ljava/util/Optional<Ljava/time/Duration;>;".equals(component.getGenericSignature());
    return duration ? component.getName().concat("Millis") : component.getName();
  }

  /// Returns the value to write.
  Object read(Record record) {
    Object value;
    try {
      value = accessor.invoke(record);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + accessor, e);
    }
    return switch (format) {
      case PLAIN, OMITTED -> value;
      case UNSIGNED -> Integer.toUnsignedLong((Integer) value);
      case OCTAL -> octal((Integer) value);
      case PERMISSIONS -> letters((Integer) value);
      case TEXT -> value.toString();
    };
  }

  private static String octal(int mode) {
    String digits = Integer.toOctalString(mode);
    return "0".repeat(Math.max(0, 3 - digits.length())).concat(digits);
  }

  private static String letters(int bits) {
    return ((bits & 4) == 0 ? "-" : "r")
        + ((bits & 2) == 0 ? '-' : 'w')
        + ((bits & 1) == 0 ? '-' : 'x');
  }
}
