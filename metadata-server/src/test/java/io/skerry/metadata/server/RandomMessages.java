package io.skerry.metadata.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/// Messages of any type with values that nobody checks for: empty, huge, negative, of something
/// else, and now and then a right one, so that rules behind the first check are reached, too.
final class RandomMessages {
  private static final int LONG_LIST = 500;
  private static final int LONG_TEXT = 70_000;

  /// What these fields mostly hold, since nothing is found otherwise.
  private static final Map<String, List<?>> RIGHT =
      Map.of(
          "skerry.rpc.v1.FileRef.namespace", List.of("demo"),
          "skerry.rpc.v1.FileRef.names", List.of("a", "b", "c"),
          "skerry.rpc.v1.FileRef.base", List.of(0L, 0L, 0L, 1L, 2L, 3L, 4L),
          "skerry.rpc.v1.FileRef.handle", List.of(ByteString.EMPTY),
          "skerry.rpc.v1.CommitFileRequest.namespace", List.of("demo"),
          "skerry.rpc.v1.AllocateChunksRequest.namespace", List.of("demo"),
          "skerry.rpc.v1.NamespacePatch.quota_bytes", List.of(0L), // a quota would block writes
          "skerry.rpc.v1.NamespacePatch.quota_inodes", List.of(0L));

  private final Random random;
  private final Map<String, List<?>> right = new HashMap<>(RIGHT);
  private final Set<FieldDescriptor> good = new HashSet<>();
  private final List<String> texts =
      new ArrayList<>(
          List.of("", "demo", "alice", "a", "b", "c", "..", ".", "x/y", "\0", "é\uffff"));
  private final List<Long> numbers =
      new ArrayList<>(
          List.of(0L, 1L, 2L, 3L, 4096L, -1L, Long.MIN_VALUE, Long.MAX_VALUE, 1L << 32));
  private final List<ByteString> bytes = new ArrayList<>(List.of(ByteString.EMPTY));

  RandomMessages(Random random) {
    this.random = random;
  }

  /// Lets later messages use a number that means something to the server.
  void know(long number) {
    numbers.add(number);
  }

  /// Lets later messages of its type mostly have what is set in this one.
  void mostly(Message sample) {
    good.addAll(sample.getAllFields().keySet());
    sample.getAllFields().forEach((field, value) -> right.put(field.getFullName(), List.of(value)));
  }

  /// Lets later messages use whatever came with an answer: numbers of files, handles, tokens.
  void know(Message response) {
    for (Object value : response.getAllFields().values()) {
      for (Object each : value instanceof List<?> list ? list : List.of(value)) {
        switch (each) {
          case Message message -> know(message);
          case Long number -> remember(numbers, number);
          case ByteString piece -> remember(bytes, piece);
          default -> {}
        }
      }
    }
  }

  private <T> void remember(List<T> known, T value) {
    if (known.size() < 200) {
      known.add(value);
    } else {
      known.set(20 + random.nextInt(180), value);
    }
  }

  /// @param id what every field of the type of a request's number becomes
  Message of(Descriptor type, Message id) {
    if (type.equals(id.getDescriptorForType()) && random.nextInt(20) > 0) {
      return id;
    }
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      if (field.isRepeated()) {
        int count = random.nextInt(50) == 0 ? LONG_LIST : random.nextInt(3);
        for (int i = 0; i < count; i++) {
          message.addRepeatedField(field, value(field, id));
        }
      } else if (random.nextInt(4) > 0 || good.contains(field)) {
        message.setField(field, value(field, id));
      }
    }
    return message.build();
  }

  private Object value(FieldDescriptor field, Message id) {
    List<?> usual = right.getOrDefault(field.getFullName(), List.of());
    if (!usual.isEmpty() && random.nextInt(12) > 0) {
      return pick(usual);
    }
    return switch (field.getJavaType()) {
      case BOOLEAN -> random.nextBoolean();
      case INT -> pick(numbers).intValue();
      case LONG -> pick(numbers);
      case DOUBLE, FLOAT -> throw new IllegalArgumentException("no message has fractions");
      case STRING -> random.nextInt(200) == 0 ? "n".repeat(LONG_TEXT) : pick(texts);
      case BYTE_STRING -> random.nextInt(4) == 0 ? noise() : pick(bytes);
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(12) - 1);
      case MESSAGE -> of(field.getMessageType(), id);
    };
  }

  private ByteString noise() {
    byte[] noise = new byte[random.nextInt(100)];
    random.nextBytes(noise);
    return ByteString.copyFrom(noise);
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
