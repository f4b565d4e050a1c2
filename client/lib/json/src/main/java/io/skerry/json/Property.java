package io.skerry.json;

import io.skerry.client.AclEntry;
import io.skerry.client.FileStatus;
import io.skerry.client.TrashedFile;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A record component with its JSON key and format.
record Property(String key, Method accessor, Format format) {
  /// Can exceed 2^53, which JavaScript and some versions of `jq` would round.
  private static final Set<String> WIDE_IDS =
      Set.of("inode", "parent", "lastInode", "aclId", "instance", "incarnation");

  private static final ClassValue<List<Property>> BY_TYPE =
      new ClassValue<>() {
        @Override
        protected List<Property> computeValue(Class<?> type) {
          List<Property> properties = new ArrayList<>();
          for (RecordComponent component : type.getRecordComponents()) {
            if (type == FileStatus.class
                && Set.of("sharing", "writer").contains(component.getName())) {
              continue; // only for mirrors
            }
            Method accessor = component.getAccessor();
            accessor.setAccessible(true); // front ends keep their own records private
            properties.add(new Property(key(component), accessor, format(component)));
          }
          return List.copyOf(properties);
        }
      };

  /// How a number is written if its Java type does not say so.
  enum Format {
    PLAIN,
    UNSIGNED,
    OCTAL,
    PERMISSIONS,
    TEXT
  }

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

  private static Format format(RecordComponent component) {
    String name = component.getName();
    Class<?> owner = component.getDeclaringRecord();
    if (component.getType() == int.class) {
      return switch (name) {
        case "uid", "gid" -> Format.UNSIGNED;
        case "mode" -> Format.OCTAL;
        case "permissions" -> owner == AclEntry.class ? Format.PERMISSIONS : Format.PLAIN;
        default -> Format.PLAIN;
      };
    }
    boolean wide = WIDE_IDS.contains(name) || (owner == TrashedFile.class && name.equals("id"));
    return component.getType() == long.class && wide ? Format.TEXT : Format.PLAIN;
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
      case PLAIN -> value;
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
